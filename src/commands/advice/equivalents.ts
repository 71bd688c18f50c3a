/** Words that users know from Docker, Compose or kubectl, with the commands to use instead. */
const EQUIVALENTS: readonly (readonly [words: string, purpose: string, ...commands: string[]])[] = [
  ["attach", "To enter a task on any node", "skein exec SERVICE sh"],
  ["rm remove delete", "To remove a service", "skein service rm SERVICE"],
  ["run create", "To run a service", "skein service create --name NAME IMAGE"],
  ["stop kill", "To stop the tasks of a service", "skein service scale SERVICE=0"],
  ["start", "To start a stopped service", "skein service scale SERVICE=1"],
  ["restart", "To restart a service", "skein service update --force SERVICE"],
  ["update", "To change a service", "skein service update [OPTIONS] SERVICE"],
  ["rollback", "To undo an update", "skein service rollback SERVICE"],
  ["inspect describe", "To examine a service", "skein service inspect --pretty SERVICE"],
  ["ls list get status", "To see the state of the swarm", "skein service ls", "skein node ls"],
  ["up deploy apply", "To deploy a Compose file", "skein up", "skein stack deploy -c FILE STACK"],
  ["down", "To remove a stack", "skein stack rm STACK"],
  ["drain", "To move all tasks off a node", "skein node update --availability drain NODE"],
  ["context", "Skein uses Docker's contexts", "docker context ls", "skein --context NAME info"],
];

/** Returns advice for an unknown subcommand of `path`. */
export function equivalentOf(path: string, word: string): string | undefined {
  const [, purpose, ...commands] =
    EQUIVALENTS.find(([words]) => words.split(" ").includes(word)) ?? [];
  if (purpose === undefined || !commands.some((line) => path === "skein" || line.startsWith(path)))
    return undefined;
  return [`${purpose}:`, ...commands].join("\n  ");
}
