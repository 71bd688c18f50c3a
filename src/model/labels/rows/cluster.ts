import { internalLabel, label } from "../schema/label.ts";
import { NAME, listOf } from "../schema/container-types.ts";
import { TEXT, choice, type ValueType } from "../schema/value-types.ts";
import { parseBytes } from "../../../base/notation/byte-size.ts";
import { parsePortNumber } from "../../../base/notation/host-port.ts";
import { bytesText } from "../../board/text.ts";
import { err, ok } from "../../../base/result.ts";
import { durationText } from "../../duration-text.ts";

const MAX_LOG_HOURS = 90 * 24;

/** Read as milliseconds. */
const LOG_AGE: ValueType<number> = {
  name: "duration",
  parse: (text) => {
    const [, count, unit] = /^([1-9]\d{0,3})([hd])$/.exec(text) ?? [];
    const hours = text === "off" ? 0 : Number(count) * (unit === "d" ? 24 : 1);
    return hours <= MAX_LOG_HOURS
      ? ok(hours * 3_600_000)
      : err("it must be off, or hours or days from 1h to 90d, such as 7d");
  },
  format: (ms) => (ms === 0 ? "off" : durationText(ms)),
};

/** Lower ports belong to the host's programs and the proxy. The others are Skein's defaults. */
const MIN_TOKEN_PORT = 1024;
const OWN_PORTS = [2377, 2378];

/** Read as 0 for "off". */
const TOKEN_PORT: ValueType<number> = {
  name: "port",
  parse: (text) => {
    if (text === "off") return ok(0);
    const port = parsePortNumber(text) ?? 0;
    return port >= MIN_TOKEN_PORT && !OWN_PORTS.includes(port)
      ? ok(port)
      : err("it must be off, or a port from 1024 to 65535 except 2377 and 2378, such as 2376");
  },
  format: (port) => (port === 0 ? "off" : String(port)),
};

/** The rows of `LABELS` that configure the cluster and its nodes. */
export const CLUSTER_LABELS = {
  remoteContainers: label({
    key: "skein.remote-containers",
    scopes: ["cluster", "engine"],
    type: choice("on", "off"),
    default: "on",
    // A value that does not clearly mean "on" forbids access.
    readInvalid: (text) => (/^(?:on|true|yes|1|enabled?|allow(?:ed)?)$/i.test(text) ? "on" : "off"),
    description: "Allow exec, logs, cp etc. from managers to task containers on other nodes",
    setting: {
      title: "Remote containers",
      onInvalid: "reject",
      replacesTasks: false,
      support: "managers",
      option: {
        flag: "remote-containers",
        example: ["off", "Disable access to containers on other nodes"],
      },
    },
  }),
  witness: label({
    key: "skein.witness",
    scopes: ["node"],
    type: choice("true", "false"),
    default: "false",
    description: "The manager votes, but leads and stores images only if the others cannot",
    setting: { title: "Witness", onInvalid: "reject", replacesTasks: false, support: "managers" },
  }),
  cleanup: label({
    key: "skein.cleanup",
    scopes: ["cluster"],
    type: choice("on", "off"),
    description:
      "Remove old images that nodes pulled for tasks, and limit json-file logs, as in new swarms",
    setting: {
      title: "Cleanup",
      onInvalid: "warn",
      replacesTasks: false,
      support: { feature: "cleanup" },
      option: { flag: "cleanup", example: ["on", "Keep images and logs from filling the disks"] },
    },
  }),
  keepImages: label({
    key: "skein.images.keep",
    scopes: ["cluster"],
    type: { name: "bytes", parse: parseBytes, format: bytesText },
    default: "10g",
    description:
      "Space on each manager for the kept images of projects and standbys, so that a failover needs no registry. 0 keeps none",
    setting: {
      title: "Kept images",
      onInvalid: "reject",
      replacesTasks: false,
      support: { feature: "keptImages", onlyManagers: true },
      option: { flag: "keep-images", example: ["20g", "Give the kept images more space"] },
    },
  }),
  checkImages: label({
    key: "skein.images.check",
    scopes: ["cluster"],
    type: choice("on", "off"),
    default: "on",
    description: "Ask the registries once a day whether the tags of the projects have moved",
    setting: {
      title: "Image checks",
      onInvalid: "reject",
      replacesTasks: false,
      support: "managers",
      option: { flag: "check-images", example: ["off", "Stop asking registries for newer images"] },
    },
  }),
  keepLogs: label({
    key: "skein.logs.keep",
    scopes: ["cluster"],
    type: LOG_AGE,
    default: "off",
    description:
      "Keep the output of all tasks on the managers for this long, up to 90d. off deletes what was kept",
    setting: {
      title: "Kept logs",
      onInvalid: "reject",
      replacesTasks: false,
      support: { feature: "keptLogs", onlyManagers: true },
      option: { flag: "keep-logs", example: ["7d", "Let logs outlive their tasks and hosts"] },
    },
  }),
  tokenPort: label({
    key: "skein.token-port",
    scopes: ["cluster"],
    type: TOKEN_PORT,
    default: "off",
    description: "TCP port at which every manager accepts API tokens, on all its addresses",
    setting: {
      title: "Token port",
      onInvalid: "reject",
      replacesTasks: false,
      support: { feature: "tokenPort", onlyManagers: true },
      option: { flag: "token-port", example: ["2376", "Let pipelines connect with tokens"] },
    },
  }),
  tokenPortFailure: internalLabel(
    "io.skein.access.token-port-failure",
    "engine",
    "Why the manager cannot open the port for tokens",
  ),
  cleanupSupport: internalLabel(
    "io.skein.disks.cleanup",
    "engine",
    "`true` if the node removes old images and limits logs and, as a manager, tells nodes to",
  ),
  fullDisk: internalLabel(
    "io.skein.disks.full",
    "engine",
    "Why the scheduler avoids the node. The leader sets it from the node's reports",
  ),
  sickHosts: label({
    key: "skein.sick-hosts",
    scopes: ["cluster"],
    type: choice("heal", "report"),
    default: "heal",
    description: "Take the roles and tasks from an unfit host, or only report it",
    setting: {
      title: "Unfit hosts",
      onInvalid: "reject",
      replacesTasks: false,
      support: { feature: "symptoms", onlyManagers: true },
      option: { flag: "sick-hosts", example: ["report", "Move nothing off unfit hosts"] },
    },
  }),
  finding: internalLabel(
    "io.skein.host.finding",
    "engine",
    "JSON: the node's symptoms, and whether it is unfit. Only the leader sets it",
  ),
  acceptedRisks: label({
    key: "skein.accepted-risks",
    scopes: ["cluster"],
    type: listOf("keys", ",", NAME),
    description: "Risks, or kinds of risks, that `skein risks` no longer counts",
    setting: {
      title: "Accepted risks",
      onInvalid: "reject",
      replacesTasks: false,
      support: "managers",
      setBy: { flag: "risks --accept" },
    },
  }),
  boardTitle: label({
    key: "name",
    scopes: ["cluster"],
    type: TEXT,
    default: "Skein",
    description: "Title of the board",
    setting: { title: "Board title", onInvalid: "warn", replacesTasks: false, support: "managers" },
  }),
};
