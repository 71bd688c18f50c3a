import { ENTRY_ADDRESSES } from "../schema/entry-types.ts";
import { internalLabel, label, type Setting } from "../schema/label.ts";
import { DOMAINS, HOST_NAMES } from "../schema/proxy-types.ts";
import { choice, durationMs } from "../schema/value-types.ts";

const SETTING: Omit<Setting, "title"> = {
  onInvalid: "reject",
  replacesTasks: false,
  support: { feature: "entry", onlyManagers: true },
};

const NAMES_SETTING: Omit<Setting, "title"> = {
  ...SETTING,
  support: { feature: "entryNames", onlyManagers: true },
};

/** The rows of `LABELS` for the entry list and its jobs. */
export const ENTRY_LABELS = {
  runOn: label({
    key: "skein.run-on",
    scopes: ["service"],
    type: choice("entry"),
    description: "Runs a job whenever the entry addresses change, with them in `SKEIN_ENTRY`",
    setting: {
      ...SETTING,
      title: "Runs on",
      option: {
        flag: "run-on",
        composeKey: "run_on",
        example: ["entry", "Let a job update DNS when a host fails or returns"],
      },
    },
  }),
  entryWait: label({
    key: "skein.entry.wait",
    scopes: ["service"],
    type: durationMs(1),
    default: "1m",
    description:
      "Time for which clients still use an address after this job has removed it. Reboots and drains wait this long",
    setting: {
      ...SETTING,
      title: "Entry wait",
      option: {
        flag: "entry-wait",
        composeKey: "entry_wait",
        example: ["5m", "Let reboots wait for a DNS record with a TTL of 300"],
      },
    },
  }),
  entryZone: label({
    key: "skein.entry.zone",
    scopes: ["service"],
    type: DOMAINS,
    description:
      "Gives an entry job the names that admins route in these domains, in `SKEIN_NAMES`",
    setting: { ...NAMES_SETTING, title: "Entry zone" },
  }),
  entryNames: label({
    key: "skein.entry.names",
    scopes: ["service"],
    type: HOST_NAMES,
    description: "Further names for `SKEIN_NAMES`, which need no route. `skein entry add` sets it",
    setting: { ...NAMES_SETTING, title: "Entry names" },
  }),
  entry: label({
    key: "skein.entry",
    scopes: ["node"],
    type: ENTRY_ADDRESSES,
    description:
      "Addresses at which visitors reach the node, or off to keep it off the entry list. Without it, the public address that `node add` has recorded, or the node's address in the cluster",
    readInvalid: () => [],
    setting: { ...SETTING, title: "Entry addresses" },
  }),
  entryWithdrawn: internalLabel(
    "skein.entry.withdrawn",
    "node",
    "`true` while `node reboot` or a drain waits for visitors to leave the node",
  ),
  entrySupport: internalLabel(
    "io.skein.jobs.entry",
    "engine",
    "`true` if the node, as a manager, keeps the entry list and runs its jobs",
  ),
};
