import { defineCommand, refuse, type CommandContext } from "../../cli/command.ts";
import type { Swarm } from "../../cli/engine-api/swarm.ts";
import type { Info } from "../../cli/engine-api/system.ts";
import { switchFlag } from "../../cli/flags/flag.ts";
import { updateSwarm } from "../../cli/client/update-swarm.ts";

interface UnlockKey {
  readonly UnlockKey: string;
}

export const unlockKey = defineCommand({
  name: "unlock-key",
  usage: "[OPTIONS]",
  summary: "Print or rotate the key that unlocks managers",
  details:
    "With autolock, managers encrypt their keys on disk and need the unlock key after a " +
    "restart. A manager that was down during a rotation needs the previous key.",
  examples: [
    ["skein swarm unlock-key", "Print the key, on a manager that is not locked"],
    ["skein swarm unlock-key --rotate", "Replace a key that leaked"],
    ["skein swarm unlock-key -q", "Print only the key, for a script"],
  ],
  seeAlso: [
    "skein swarm unlock              unlock a restarted manager",
    "skein swarm update --autolock   turn autolock on or off",
  ],
  arity: { least: 0, most: 0 },
  flags: {
    rotate: switchFlag("rotate", "Replace the key with a new one first"),
    quiet: switchFlag("quiet", "Print only the key", { short: "q" }),
  },
  run: async (context, { rotate = false, quiet = false }) => {
    const { client, stdout } = context;
    if (rotate) {
      const { Spec: spec, Version: version } = await client.get<Swarm>("/swarm");
      if (spec.EncryptionConfig?.AutoLockManagers !== true) {
        refuse("cannot rotate because autolock is not turned on");
      }
      await updateSwarm(context, version, spec, "unlockKey");
      if (!quiet) stdout.write("Successfully rotated manager unlock key.\n\n");
    }
    const { UnlockKey: key } = await client.get<UnlockKey>("/swarm/unlockkey");
    if (key === "") refuse("no unlock key is set");
    if (quiet) stdout.write(`${key}\n`);
    else stdout.write(unlockInstructions(key, context.program));
  },
});

export const unlock = defineCommand({
  name: "unlock",
  usage: "",
  summary: "Unlock a manager after a restart",
  details:
    "Reads the key from a hidden prompt or from stdin. It is required once after each daemon " +
    "start. Containers keep running while the manager is locked. Without the key, the node " +
    "must leave with --force and join again.",
  examples: [["skein swarm unlock", "Type the key"]],
  seeAlso: ["skein swarm unlock-key   print the key, on a manager that is not locked"],
  isForOneHost: true,
  arity: { least: 0, most: 0 },
  flags: {},
  run: async (context) => {
    const { client, program } = context;
    const { Swarm: swarm } = await client.get<Info>("/info");
    const state = swarm?.LocalNodeState ?? "inactive";
    if (state === "inactive") refuse("This node is not part of a swarm");
    if (state !== "locked") refuse("swarm is not locked");
    const key = await context.readSecret("Please enter unlock key: ");
    if (key === "")
      refuse(`no key was given: '${program} swarm unlock-key' on another manager prints it`);
    await client.post("/swarm/unlock", { UnlockKey: key });
  },
});

export async function printUnlockKey({ client, stdout, program }: CommandContext): Promise<void> {
  const { UnlockKey: key } = await client.get<UnlockKey>("/swarm/unlockkey");
  stdout.write(unlockInstructions(key, program));
}

function unlockInstructions(key: string, program: string): string {
  return (
    `To unlock a swarm manager after it restarts, run the \`${program} swarm unlock\`\n` +
    `command and provide the following key:\n\n    ${key}\n\n` +
    "Remember to store this key in a password manager, since without it you\n" +
    "will not be able to restart the manager.\n"
  );
}
