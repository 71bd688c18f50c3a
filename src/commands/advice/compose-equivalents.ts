const CONFIG = "skein compose config --format json";

/** Commands of `docker compose` that Skein does not have, with the nearest alternative. */
const COMMANDS: readonly (readonly [names: string, alternative: string])[] = [
  ["attach", "use 'skein compose logs --follow', or 'skein compose exec'"],
  ["bridge publish", "print the project with 'skein compose config'"],
  ["commit", "put the changes into a Dockerfile, and run 'skein compose build'"],
  ["create", "prepare the images with 'skein compose pull' and 'skein compose build'"],
  ["events", "use 'skein events'"],
  ["export", "on a manager, use 'docker export $(skein compose ps -q SERVICE)'"],
  ["pause", "use 'skein compose stop'"],
  ["unpause", "use 'skein compose start'"],
  ["push", "'skein compose build' stores the images in the cluster, without a registry"],
  ["stats", "use 'skein top'"],
  ["top", "use 'skein compose exec SERVICE ps'"],
  ["version", "use 'skein version'"],
  ["volumes", "use 'skein volume ls'"],
  ["watch", "run 'skein up' after each change"],
];

/** The same for flags. No commands means all of them. */
const FLAGS: readonly (readonly [commands: string, flags: string, alternative: string])[] = [
  [
    "build cp exec kill pull restart rm run scale start stop",
    "--dry-run --plan",
    "only up, down and rollback have a plan",
  ],
  ["", "--parallel", "omit it, or order the services with depends_on"],
  ["", "--compatibility", "omit it: the keys of deploy always apply"],
  ["", "--all-resources", "create unused networks with 'skein network create'"],
  ["up", "--always-recreate-deps", "name the dependencies too, and use --force-recreate"],
  ["up", "--menu", "omit it, and use 'skein compose logs --follow'"],
  ["up", "--no-start", "prepare the images with 'skein compose pull' and 'skein compose build'"],
  ["up", "--watch -w", "run 'skein up' after each change"],
  ["logs", "--index", "use 'skein service logs TASK' with an ID from 'skein compose ps'"],
  ["logs", "--until", "add --timestamps, and filter the lines"],
  ["kill", "--remove-orphans", "use 'skein down --remove-orphans --timeout 0'"],
  ["ls list", "--filter", "filter the output of --format json"],
  ["cp", "--all", "name the job of run as the service, as 'skein compose ps --all' shows it"],
  ["config", "--output -o", "it selects json or yaml here: for a file, redirect the output"],
  ["config", "--environment --variables", "see the variables with --no-interpolate"],
  ["config", "--hash", "see what would change with 'skein up --plan'"],
  ["config", "--lock-image-digests --resolve-image-digests", "use 'skein compose images'"],
  ["config", "--models --profiles", `read them from '${CONFIG} --profile "*"'`],
  [
    "config",
    "--no-consistency --no-env-resolution --no-normalize --no-path-resolution",
    "use --no-interpolate",
  ],
  ["build", "--builder", "set BUILDX_BUILDER"],
  ["build", "--check --print", "use 'docker buildx bake' with that flag"],
  [
    "build",
    "--memory -m --provenance --sbom",
    "build with 'docker buildx build', then use 'skein image push'",
  ],
  ["build", "--push", "omit it: the images are stored in the cluster"],
  ["build", "--ssh", "set build.ssh in the files"],
  ["run", "--cap-add --cap-drop", "set cap_add or cap_drop in the files"],
  ["run", "--env-from-file", "use --env, or env_file in the files"],
  ["run", "--remove-orphans", "use 'skein up --remove-orphans'"],
];

const has = (words: string, word: string): boolean => words.split(" ").includes(word);

/** Returns the error for a command of Compose that is missing below `path`. */
export function unsupportedCommand(path: string, name: string): string | undefined {
  const row = path === "skein compose" ? COMMANDS.find(([names]) => has(names, name)) : undefined;
  return row && `compose ${name} is not supported: ${row[1]}`;
}

/** Returns the error for the first flag of Compose in a rejected `line` that the command does not have. */
export function unsupportedFlag(path: string, line: readonly string[]): string | undefined {
  const match = /^skein (?:compose(?: |$)|(?=up$|down$))(.*)/.exec(path);
  const [, command = ""] = match ?? [];
  for (const [flag = ""] of match ? line.map((word) => word.split("=")) : []) {
    const row = FLAGS.find(
      ([commands, flags]) => has(flags, flag) && (commands === "" || has(commands, command)),
    );
    if (row) return `${command || "compose"} ${flag} is not supported: ${row[2]}`;
  }
  return undefined;
}
