/** Words that users know from Docker, Compose or kubectl, with the commands to use instead. */
const EQUIVALENTS: readonly (readonly [words: string, purpose: string, ...commands: string[]])[] = [
  ["attach shell", "To enter a task on any node", "skein exec SERVICE sh"],
  [
    "ssh",
    "To log in to a host, or enter a task on any node",
    "ssh root@HOST",
    "skein exec SERVICE sh",
  ],
  ["rm remove delete", "To remove a service", "skein service rm SERVICE"],
  [
    "run create",
    "To run a one-off command, or a service",
    "skein compose run SERVICE COMMAND",
    "skein service create --name NAME IMAGE",
  ],
  ["stop kill", "To stop services", "skein compose stop", "skein service scale SERVICE=0"],
  ["start", "To start stopped services", "skein compose start", "skein service scale SERVICE=1"],
  [
    "restart",
    "To restart services",
    "skein compose restart",
    "skein service update --force SERVICE",
  ],
  ["push", "To store an image in the cluster", "skein image push IMAGE"],
  ["cp", "To copy files from or to a service", "skein compose cp SERVICE:PATH PATH"],
  [
    "set rotate update",
    "Secrets and configs cannot change. To store one under a new name",
    "skein secret create NAME FILE",
    "skein config create NAME FILE",
  ],
  ["update", "To change a service", "skein service update [OPTIONS] SERVICE"],
  [
    "inspect describe",
    "To examine a service",
    "skein explain NAME",
    "skein service inspect --pretty SERVICE",
  ],
  [
    "ls list get status health",
    "To see the state of the swarm",
    "skein status",
    "skein ps",
    "skein service ls",
    "skein node ls",
  ],
  [
    "stats dashboard ui",
    "To watch the nodes, or see charts of CPU and memory",
    "skein top",
    "skein board",
  ],
  ["up deploy apply", "To deploy a Compose file", "skein up", "skein stack deploy -c FILE STACK"],
  ["down destroy", "To remove a stack", "skein down", "skein stack rm STACK"],
  [
    "undo revert",
    "To return to the previous release, also with its data, or to earlier data",
    "skein rollback",
    "skein rollback --data",
    "skein volume restore VOLUME --at TIME",
  ],
  [
    "snapshot snapshots",
    "To list a volume's earlier states, or back up all volumes now",
    "skein volume history VOLUME",
    "skein backup run",
  ],
  [
    "undrain uncordon activate",
    "To let a node run tasks again",
    "skein node update --availability active NODE",
  ],
  [
    "validate lint",
    "To check the Compose files, or see what they would change",
    "skein compose config --quiet",
    "skein up --plan",
  ],
  [
    "prune cleanup",
    "Old images are removed automatically. To free more space",
    "skein volume rm --leftovers",
    "skein image rm IMAGE",
  ],
  ["x-skein", "To list Skein's settings in a Compose file", "skein help x-skein"],
  ["failover", "To switch to a standby", "skein volume failover VOLUME"],
  [
    "standby",
    'Add "x-skein: { standby: auto }" to the Compose file. To deploy and check it',
    "skein up",
    "skein volume ls",
  ],
  [
    "dns",
    "To list the addresses that DNS should have, or have Skein update them",
    "skein entry",
    "skein entry enable PROVIDER",
  ],
  ["host hosts", "Hosts are called nodes", "skein node ls", "skein node add root@HOST"],
  ["login", "To use private images", "docker login", "skein up --with-registry-auth"],
  [
    "docs man",
    "Each command has help with examples",
    "skein --help",
    "skein up --help",
    "skein help x-skein",
  ],
  ["context", "Skein uses Docker's contexts", "docker context ls", "skein --context NAME info"],
];

/** Returns the advice for words that are no subcommand of `path`. Of two rows for a word, the later wins. */
export function equivalentsBelow(path: string): ReadonlyMap<string, string> {
  return new Map(
    EQUIVALENTS.flatMap(([words, purpose, ...all]) => {
      const commands = all.filter((line) => path === "skein" || line.startsWith(`${path} `));
      const advice = [`${purpose}:`, ...commands].join("\n  ");
      return commands.length === 0 ? [] : words.split(" ").map((word) => [word, advice] as const);
    }),
  );
}
