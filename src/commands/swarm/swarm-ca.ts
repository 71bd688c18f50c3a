import { defineCommand, refuse, type CommandContext } from "../../cli/command.ts";
import { increment } from "../../base/integer.ts";
import type { Swarm, SwarmSpec } from "../../cli/engine-api/swarm.ts";
import { durationFlag, switchFlag, textFlag } from "../../cli/flags/flag.ts";
import type { FlagValues } from "../../cli/flags/parse-flags.ts";
import { waitForRoot } from "../../cli/progress/wait-root.ts";
import { EXTERNAL_CA_FLAG, withCaFlags } from "./ca-config.ts";
import { updateSwarm } from "../../cli/client/update-swarm.ts";

const FLAGS = {
  rotate: switchFlag("rotate", "Rotate the root certificate and all node certificates"),
  caCert: textFlag("ca-cert", "With --rotate: file of the new root certificate (PEM)", {
    takes: "file",
  }),
  caKey: textFlag("ca-key", "With --rotate: file of the new root's private key (PEM)", {
    takes: "file",
  }),
  certExpiry: durationFlag(
    "cert-expiry",
    "With --rotate: validity of new node certificates (at least 1h)",
  ),
  externalCa: EXTERNAL_CA_FLAG,
  detach: switchFlag("detach", "With --rotate: do not wait until all nodes are done", {
    short: "d",
  }),
  quiet: switchFlag("quiet", "With --rotate: print no progress and no certificate", { short: "q" }),
} as const;

type CaFlags = FlagValues<typeof FLAGS>;

export const ca = defineCommand({
  name: "ca",
  usage: "[OPTIONS]",
  summary: "Print or replace the root certificate",
  details:
    "Nodes trust certificates signed by the root. --rotate generates a new root or uses the " +
    "one you provide. Nodes renew their certificates without restarting, and then the old " +
    "root is dropped. The join tokens change too. A node that is down blocks the rotation " +
    "until it returns or is removed.",
  examples: [
    ["skein swarm ca", "Print the root certificate"],
    [
      "skein swarm ca --rotate",
      "Rotate the root, for example after a manager's disk was compromised",
    ],
    ["skein swarm ca --rotate --ca-cert ca.pem --ca-key ca.key", "Use your own CA"],
  ],
  seeAlso: [
    "skein node ls        on a terminal, TLS STATUS shows the progress of a rotation",
    "skein swarm update   --cert-expiry changes only the validity",
    "skein join-token     print the new tokens",
  ],
  arity: { least: 0, most: 0 },
  flags: FLAGS,
  run: async (context, flags) => {
    const { client, stderr } = context;
    const swarm = await client.get<Swarm>("/swarm");
    if (flags.rotate !== true) {
      refuseWithoutRotate(flags);
      printRoot(context, swarm);
      return;
    }
    const { Spec: spec, Version: version } = swarm;
    await updateSwarm(
      context,
      version,
      await withCaFlags(context, changedSpec(spec, flags), flags),
    );
    if (flags.detach === true) return;
    const print = (line: string): void => {
      if (flags.quiet !== true) stderr.write(`${line}\n`);
    };
    const done = await waitForRoot(context, print);
    if (flags.quiet === true) return;
    print(`The join tokens have changed: '${context.program} join-token' prints them.`);
    printRoot(context, done);
  },
});

function printRoot({ stdout }: CommandContext, { TLSInfo: tls }: Swarm): void {
  const root = tls?.TrustRoot ?? "";
  if (root === "") refuse("the daemon returned no root certificate: run this on a manager");
  stdout.write(root.endsWith("\n") ? root : `${root}\n`);
}

/** Like Docker, rejects flags that have no effect without --rotate. */
function refuseWithoutRotate({ caCert, caKey, certExpiry, externalCa }: CaFlags): void {
  const rotationFlags = Object.entries({
    "ca-cert": caCert,
    "ca-key": caKey,
    "cert-expiry": certExpiry,
    "external-ca": externalCa,
  });
  const [first] = rotationFlags.flatMap(([name, value]) => (value === undefined ? [] : name));
  if (first !== undefined)
    refuse(`\`--${first}\` flag requires the \`--rotate\` flag to update the CA`);
}

function changedSpec(spec: SwarmSpec, { caCert, certExpiry }: CaFlags): SwarmSpec {
  const CAConfig = {
    ...spec.CAConfig,
    ...(certExpiry !== undefined && { NodeCertExpiry: certExpiry }),
    ...(caCert === undefined && { ForceRotate: increment(spec.CAConfig?.ForceRotate ?? 0) }),
  };
  return { ...spec, CAConfig };
}
