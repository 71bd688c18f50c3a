import { ok } from "../../../base/result.ts";
import { labelValue } from "../../../model/labels/schema/value-types.ts";
import { LABELS, settingsOf } from "../../../model/labels/table.ts";
import { defineCommand, refuse, PLAN_FLAG, type CommandContext } from "../../../cli/command.ts";
import type { Swarm } from "../../../cli/engine-api/swarm.ts";
import { durationFlag, switchFlag, valueFlag } from "../../../cli/flags/flag.ts";
import { labelFlag } from "../../../cli/flags/label-flags.ts";
import type { FlagTable } from "../../../cli/flags/parse-flags.ts";
import { showPlan } from "../../../cli/plan/show-plan.ts";
import { requireConsent } from "../../../cli/prompts/confirm.ts";
import { readProxyStatus } from "./proxy-status.ts";
import {
  PROXY_ON,
  PROXY_TIMEOUT_NS,
  changeLabels,
  describeDisplaced,
  labelsAfter,
  pause,
  untilRunning,
} from "./proxy-switch.ts";

/** Keyed by label. The value `null` removes the label. */
const SETTING_FLAGS: FlagTable = Object.fromEntries(
  settingsOf("cluster").flatMap((row) => {
    const name = /^proxy enable --(.+)/.exec(row.setting.setBy?.flag ?? "")?.[1];
    if (name === undefined || row === LABELS.acmeCa) return [];
    return [[row.key, labelFlag(name, row, "cluster", "update")]];
  }),
);

const FLAGS = {
  acmeCa: valueFlag(
    "acme-ca",
    `${LABELS.acmeCa.description} ("default" removes them)`,
    ok<string>,
    {
      takes: "file",
    },
  ),
  detach: switchFlag("detach", "Exit at once instead of waiting for the proxy", { short: "d" }),
  timeout: durationFlag("timeout", "Stop waiting after this time and exit with 1 (default: 10m)"),
  plan: PLAN_FLAG,
  yes: switchFlag("yes", "Take ports 80 and 443 even from a program of a host", { short: "y" }),
  ...SETTING_FLAGS,
} as const;

export const enable = defineCommand({
  name: "enable",
  usage: "[OPTIONS]",
  summary: "Start the proxy on ports 80 and 443, or change its settings",
  details:
    "The proxy is Caddy in the global service skein-proxy. It serves every service that has a " +
    "route, with certificates that the leader orders and renews. Ordering them accepts the ACME " +
    "server's terms of service. Settings that you omit keep their values.",
  examples: [
    ["skein proxy enable", "Use Let's Encrypt"],
    ["skein proxy enable --constraint node.labels.edge==true", "Run it only on some nodes"],
    ["skein proxy enable --trusted-proxy 192.0.2.7 --health-path /up", "Run behind a balancer"],
    ["skein proxy enable --keep-header api_key", "Pass on a header with an underscore"],
    ["skein proxy enable --image caddy:2-alpine", "Replace the image, without downtime"],
    ["skein proxy enable --image default", "Return to the image of this release"],
  ],
  seeAlso: [
    "skein service update --route shop.example.org:80 web   give a service a route",
    "skein proxy ls                                         list the routes",
  ],
  arity: { least: 0, most: 0 },
  flags: FLAGS,
  run: async (context, flags) => {
    const {
      acmeCa,
      detach = false,
      timeout = PROXY_TIMEOUT_NS,
      plan = false,
      yes = false,
      ...settings
    } = flags;
    await readProxyStatus(context); // An older manager would store the labels and ignore them.
    const changes = {
      ...settings,
      ...(acmeCa !== undefined && { [LABELS.acmeCa.key]: await readRoots(context, acmeCa) }),
      ...PROXY_ON,
    };
    const displaced = await describeDisplaced(context);
    if (displaced && plan) context.stderr.write(`WARNING: ${displaced}\n`);
    if (plan) return planLabels(context, changes);
    if (displaced && !yes) await requireConsent(context, `${displaced} Enable the proxy anyway?`);
    await changeLabels(context, changes);
    const summary = detach ? "The proxy is enabled." : await untilRunning(context, timeout / 1e6);
    context.stdout.write(`${summary}\n`);
    for (const text of (await readProxyStatus(context)).Problems)
      context.stderr.write(`WARNING: ${text}\n`);
  },
});

export const disable = defineCommand({
  name: "disable",
  usage: "[OPTIONS]",
  summary: "Remove the proxy and free ports 80 and 443",
  details: "Routes, settings and certificates are kept for the next 'skein proxy enable'.",
  examples: [["skein proxy disable", "Stop serving all routes"]],
  seeAlso: ["skein service update --route default SERVICE   remove the routes of one service"],
  arity: { least: 0, most: 0 },
  flags: { plan: PLAN_FLAG },
  run: async (context, { plan = false }) => {
    const changes = { [LABELS.proxy.key]: null };
    if (plan) return planLabels(context, changes);
    await changeLabels(context, changes);
    while ((await readProxyStatus(context)).State === "updating") await pause(context);
    context.stdout.write("The proxy is disabled.\n");
  },
});

async function readRoots(context: CommandContext, path: string): Promise<string | null> {
  if (path === "default") return null;
  const roots = labelValue(LABELS.acmeCa.type, await context.readTextFile(path));
  return roots.ok ? roots.value : refuse(`--acme-ca ${path}: ${roots.error}`);
}

async function planLabels(context: CommandContext, changes: object): Promise<void> {
  const swarm = await context.client.get<Swarm>("/swarm");
  await showPlan(context, { Cluster: { Labels: labelsAfter(swarm, changes) } });
}
