import { omitUndefined } from "../../base/object/omit-undefined.ts";
import { defineCommand, refuse, type CommandContext } from "../../cli/command.ts";
import type { Swarm, SwarmSpec } from "../../cli/engine-api/swarm.ts";
import {
  countFlag,
  durationFlag,
  integerFlag,
  listFlag,
  switchFlag,
  textFlag,
} from "../../cli/flags/flag.ts";
import { parseLabel } from "../../cli/notation/key-value.ts";
import type { FlagValues } from "../../cli/flags/parse-flags.ts";
import {
  labelExamples,
  labelFlags,
  warnAboutLabels,
  withLabelFlags,
} from "../../cli/flags/label-flags.ts";
import { changedLabels } from "../../cli/spec/changed-lists.ts";
import { checkGateSupport, swarmSupportWarnings } from "../../cli/spec/feature-support.ts";
import { EXTERNAL_CA_FLAG, withCaFlags } from "./ca-config.ts";
import { printUnlockKey } from "./unlock-key.ts";
import { updateSwarm } from "../../cli/client/update-swarm.ts";
import { ok } from "../../base/result.ts";
import { LABELS } from "../../model/labels/table.ts";
import { GATES } from "../../model/node/feature-gate.ts";
import { recordPaths, type AwaitPaths } from "../../features/hosts/cli/change-over.ts";
import { planChangeOver, type EncryptionStep } from "../../features/hosts/core/change-over.ts";
import { EXIT, ExitError } from "../../cli/exit.ts";

const FLAGS = {
  autolock: switchFlag("autolock", "Require an unlock key to restart a manager (true|false)"),
  certExpiry: durationFlag(
    "cert-expiry",
    "Validity of new node certificates (at least 1h); they are renewed automatically",
  ),
  dispatcherHeartbeat: durationFlag(
    "dispatcher-heartbeat",
    "Node heartbeat interval (initially 1s); a node is marked down after three missed heartbeats",
  ),
  externalCa: EXTERNAL_CA_FLAG,
  labelAdd: listFlag("label-add", "Add or update a label of the swarm (key=value)", parseLabel),
  labelRm: listFlag("label-rm", "Remove a label of the swarm", ok<string>),
  logDriver: textFlag(
    "log-driver",
    'Default logging driver for new tasks; "" restores each engine\'s default',
  ),
  logEntries: countFlag(
    "log-entries",
    "Log entries to keep behind a Raft snapshot, for managers that fell behind",
  ),
  logOpt: listFlag("log-opt", "Option of --log-driver (key=value)", parseLabel),
  maxSnapshots: countFlag("max-snapshots", "Old Raft snapshots to keep"),
  snapshotInterval: countFlag("snapshot-interval", "Log entries between Raft snapshots"),
  taskHistoryLimit: integerFlag(
    "task-history-limit",
    "Finished tasks to keep for each slot of a service",
  ),
  ...labelFlags("cluster", "update"),
} as const;

type SwarmFlags = FlagValues<typeof FLAGS>;

export const update = defineCommand({
  name: "update",
  usage: "[OPTIONS]",
  summary: "Update the swarm",
  details: "Changes only the specified swarm-wide settings.",
  examples: [
    ["skein swarm update --task-history-limit 2", "Keep fewer finished tasks"],
    [
      "skein swarm update --dispatcher-heartbeat 2s",
      "Mark a silent node down after 6s instead of 3s",
    ],
    [
      "skein swarm update --log-driver json-file --log-opt max-size=10m",
      "Limit the size of container logs",
    ],
    ["skein swarm update --cert-expiry 720h", "Renew certificates more often"],
    [
      "skein swarm update --autolock",
      "Encrypt the managers' keys on disk and require an unlock key after a restart",
    ],
    ["skein swarm update --label-add name=Production", "Set the title of the board"],
    ...labelExamples("cluster", (flag) => `skein swarm update ${flag}`),
  ],
  seeAlso: [
    "skein swarm inspect   show the settings",
    "skein join-token      --rotate replaces the join tokens",
  ],
  arity: { least: 0, most: 0 },
  flags: FLAGS,
  run: async (context, flags) => {
    if (Object.keys(flags).length === 0) {
      refuse("nothing to update: specify a setting, such as --task-history-limit 5");
    }
    if (flags.logOpt !== undefined && flags.logDriver === undefined) {
      refuse("--log-opt needs --log-driver: the new options replace all previous options");
    }
    const { client, stdout, stderr } = context;
    const { Spec: spec, Version: version } = await client.get<Swarm>("/swarm");
    const changed = changedSpec(spec, flags);
    const [former, wanted] = [spec, changed].map(({ Labels }) => LABELS.encrypt.read(Labels));
    const { step, undo } = planChangeOver(former, wanted);
    if (undo && step.encrypts) await checkGateSupport(client, [GATES.clusterEncryption]);
    const warnings = await swarmSupportWarnings(client, changed.Labels ?? {});
    const awaitPaths = undo && (await recordPaths(context, step.encrypts));
    const next = await withCaFlags(context, changed, flags);
    await updateSwarm(context, version, step.removesLabel ? withEncryptLabel(next, step) : next);
    if (step.removesLabel) await removeEncryptLabel(context);
    for (const warning of warnings) stderr.write(`${warning}\n`);
    warnAboutLabels(context, "cluster", changed.Labels);
    stdout.write("Swarm updated.\n");
    const wasLocked = spec.EncryptionConfig?.AutoLockManagers === true;
    if (flags.autolock === true && !wasLocked) {
      stdout.write("\n");
      await printUnlockKey(context);
    }
    if (awaitPaths) await checkChangeOver(context, awaitPaths, undo);
  },
});

/** Takes the step `undo` if the change has broken a path, as a closed port does. */
async function checkChangeOver(
  context: CommandContext,
  awaitPaths: AwaitPaths,
  undo: EncryptionStep,
): Promise<void> {
  context.stdout.write("Networks now use another UDP port. Checking the tunnels in use\n");
  try {
    await awaitPaths(!undo.encrypts);
  } catch (error) {
    if (context.interrupt.aborted)
      throw new ExitError(
        "The new setting stays. Test it with 'skein network check NETWORK'.",
        EXIT.interrupted,
      );
    const { Version, Spec } = await context.client.get<Swarm>("/swarm");
    await updateSwarm(context, Version, withEncryptLabel(Spec, undo));
    context.stderr.write(
      `The change cut the traffic, so encryption is ${undo.encrypts ? "on" : "off"} again.\n`,
    );
    await awaitPaths(undo.encrypts);
    if (undo.removesLabel) await removeEncryptLabel(context);
    throw error;
  }
}

function withEncryptLabel(spec: SwarmSpec, { encrypts }: EncryptionStep): SwarmSpec {
  return { ...spec, Labels: { ...spec.Labels, [LABELS.encrypt.key]: String(encrypts) } };
}

async function removeEncryptLabel(context: CommandContext): Promise<void> {
  const { Version, Spec } = await context.client.get<Swarm>("/swarm");
  await updateSwarm(context, Version, changedSpec(Spec, { labelRm: [LABELS.encrypt.key] }));
}

function changedSpec(spec: SwarmSpec, flags: SwarmFlags): SwarmSpec {
  const { logDriver, logOpt = [] } = flags;
  return {
    ...spec,
    ...omitUndefined({
      Labels: withLabelFlags(changedLabels(spec.Labels, flags.labelAdd, flags.labelRm), flags),
    }),
    Orchestration: {
      ...spec.Orchestration,
      ...omitUndefined({ TaskHistoryRetentionLimit: flags.taskHistoryLimit }),
    },
    Raft: {
      ...spec.Raft,
      ...omitUndefined({
        SnapshotInterval: flags.snapshotInterval,
        KeepOldSnapshots: flags.maxSnapshots,
        LogEntriesForSlowFollowers: flags.logEntries,
      }),
    },
    Dispatcher: {
      ...spec.Dispatcher,
      ...omitUndefined({ HeartbeatPeriod: flags.dispatcherHeartbeat }),
    },
    CAConfig: { ...spec.CAConfig, ...omitUndefined({ NodeCertExpiry: flags.certExpiry }) },
    EncryptionConfig: {
      ...spec.EncryptionConfig,
      ...omitUndefined({ AutoLockManagers: flags.autolock }),
    },
    ...(logDriver !== undefined && {
      TaskDefaults:
        logDriver === ""
          ? {}
          : { LogDriver: { Name: logDriver, Options: Object.fromEntries(logOpt) } },
    }),
  };
}
