import { defineCommand, refuse } from "../../cli/command.ts";

// Each script passes the words up to the cursor to `skein __complete`, and offers file names if
// there are no candidates.

// COMP_WORDS is not used, because bash splits it at the colon of a host address.
const BASH = `_skein() {
  local line=\${COMP_LINE:0:COMP_POINT} words candidate
  read -ra words <<< "$line"
  [[ $line == *[[:space:]] ]] && words+=("")
  COMPREPLY=()
  while IFS= read -r candidate; do
    COMPREPLY+=("$candidate")
  done < <(skein __complete "\${words[@]:1}" 2>/dev/null)
  [[ \${COMPREPLY[0]-} == *= ]] && compopt -o nospace 2>/dev/null
  return 0
}
complete -o default -F _skein skein
`;

const ZSH = `#compdef skein
_skein() {
  local -a candidates
  candidates=(\${(f)"$(skein __complete "\${(@Q)words[2,CURRENT]}" 2>/dev/null)"})
  if (( ! $#candidates )); then
    _files
  elif [[ $candidates[1] == *= ]]; then
    compadd -Q -S '' -a candidates
  else
    compadd -a candidates
  fi
}
if [[ $funcstack[1] == _skein ]]; then _skein; else compdef _skein skein; fi
`;

const FISH = `function __skein_complete
    set -l words (commandline -opc)
    set -e words[1]
    set -l current (commandline -ct)
    skein __complete $words "$current" 2>/dev/null | string match -r '.+'
    or __fish_complete_path "$current"
end
complete -c skein -f -a '(__skein_complete)'
`;

export const SCRIPTS: ReadonlyMap<string, string> = new Map(
  Object.entries({ bash: BASH, zsh: ZSH, fish: FISH }),
);

export const completion = defineCommand({
  name: "completion",
  usage: "bash|zsh|fish",
  summary: "Print a shell completion script",
  details:
    "Completes commands, flags and the names of services, nodes, stacks, networks, secrets and " +
    "configs. Add 'source <(skein completion bash)' to ~/.bashrc, the same with zsh to ~/.zshrc " +
    "after compinit, or 'skein completion fish | source' to config.fish.",
  examples: [["skein completion bash", "Print the script for bash"]],
  arity: { least: 1, most: 1 },
  flags: {},
  run: async ({ stdout }, _flags, [shell = ""]) => {
    stdout.write(SCRIPTS.get(shell) ?? refuse(`unknown shell "${shell}": use bash, zsh or fish`));
  },
});
