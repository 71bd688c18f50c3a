import { text } from "node:stream/consumers";
import {
  MEMBERS_PATH,
  type MemberJson,
  type MembersJson,
} from "../../../../api/json/members-json.ts";
import { ignoreNotFound, messageOf } from "../../../../base/errors.ts";
import { hostOf } from "../../../../base/notation/host-port.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import { LEARNED_HOST } from "../../../../cli/client/remote/failover-rules.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import { EXIT, ExitError } from "../../../../cli/exit.ts";
import type { Overview } from "../../../../model/board/messages.ts";
import { unlessAborted, withDeadline } from "../../../../system/async/deadline.ts";
import { parseMark, parseMetrics, type NodeReport } from "../../core/node-reports.ts";
import { SHORT_CONNECT, type OpenShell } from "../host-shell.ts";
import { DEFAULT_LOGIN, loginFor, sshArgsOf } from "../logins.ts";

export const MARK_FILE = "/var/cache/skein/recovery";
const ANSWER_MS = 30_000;
const MAX_LOGINS_AT_ONCE = 16;

/** The lock waits for the forcing of an interrupted command. */
const HOST_SCRIPT = `exec 2>/dev/null;
  [ ! -e ${MARK_FILE} ] || flock -w 120 ${MARK_FILE} cat ${MARK_FILE};
  [ ! -e /var/lib/skein/state.json ] || echo "unit=$(systemctl is-enabled skeind),$(systemctl is-active skeind)"`;

type Target = Pick<NodeReport, "login" | "expectedId">;

/** Asks the named hosts or the context's managers, and then every node that a manager among them knows. */
export async function survey(
  context: CommandContext,
  open: OpenShell,
  logins: readonly string[],
): Promise<readonly NodeReport[]> {
  const { host, cluster } = context.client;
  const reports: NodeReport[] = [];
  const selected = cluster?.known || host.startsWith("tcp://") ? [] : [loginIn(host)];
  // These may ask for a password.
  for (const login of logins.length > 0 ? logins : selected)
    reports.push(await ask(context, open, { login, expectedId: undefined }));
  const clusterId =
    reports.find((each) => each.clusterId !== "")?.clusterId ?? cluster?.known?.Cluster;
  const known = cluster?.known?.Cluster === clusterId ? (cluster?.known?.Managers ?? []) : [];
  const managerIds = new Set(known.map(({ ID }) => ID));
  const targets = known.map(({ ID, Host }): Target => ({ login: loginIn(Host), expectedId: ID }));
  const isTrusted = (each: NodeReport): boolean =>
    each.expectedId === undefined ||
    (each.clusterId === clusterId &&
      each.nodeId === each.expectedId &&
      managerIds.has(each.nodeId));
  for (;;) {
    const members = reports.filter(isTrusted).flatMap((each) => each.members);
    for (const { ID, Manager } of members) if (Manager) managerIds.add(ID);
    const next = unasked([...targets, ...members.flatMap(targetOf)], reports);
    if (next.length === 0) return reports.map((each) => ({ ...each, isTrusted: isTrusted(each) }));
    reports.push(...(await Promise.all(next.map((target) => ask(context, open, target)))));
  }
}

function unasked(targets: readonly Target[], reports: readonly NodeReport[]): readonly Target[] {
  const isAsked = ({ expectedId: id }: Target): boolean =>
    reports.some(({ expectedId, nodeId }) => (expectedId ?? nodeId) === id);
  const byId = new Map(targets.toReversed().map((each) => [each.expectedId, each]));
  return [...byId.values()].filter((each) => !isAsked(each)).slice(-MAX_LOGINS_AT_ONCE);
}

function loginIn(host: string): string | undefined {
  return /^ssh:\/\/([^/]+)/.exec(host)?.[1];
}

function targetOf(member: MemberJson): readonly Target[] {
  const login = member.Login || loginFor(DEFAULT_LOGIN, member);
  return sshArgsOf(login).ok ? [{ login, expectedId: member.ID }] : [];
}

async function ask(context: CommandContext, open: OpenShell, target: Target): Promise<NodeReport> {
  const { clock, interrupt } = context;
  const { login, expectedId } = target;
  const options = [...SHORT_CONNECT, ...(expectedId === undefined ? [] : LEARNED_HOST)];
  const shell = open(login ?? "this host", login, options);
  const empty = { ...target, ...parseMetrics(""), isTrusted: false, members: [] };
  const { exitCode, stdout, stderr } = await shell.attempt(HOST_SCRIPT);
  if (exitCode !== 0) return { ...empty, reach: "none", problem: lastLine(stderr) };
  try {
    const client = login === undefined ? context.client : shell.client;
    const report = await withDeadline(clock, ANSWER_MS, interrupt, (signal) =>
      unlessAborted(askDaemon(client), signal),
    );
    return { ...empty, ...report, mark: parseMark(stdout), reach: "daemon", problem: "" };
  } catch (error) {
    if (interrupt.aborted) throw new ExitError("", EXIT.interrupted);
    if (!/^unit=/m.test(stdout))
      return { ...empty, reach: "none", problem: "its host has no state of a cluster" };
    return /^unit=(disabled|masked),(inactive|failed)$/m.test(stdout)
      ? { ...empty, reach: "disabled", problem: "its skeind is disabled" }
      : { ...empty, reach: "stopped", problem: lastLine(messageOf(error)) };
  }
}

function lastLine(output: string): string {
  return (output.trim().split("\n").at(-1) ?? "") || "the login fails";
}

async function askDaemon(client: EngineClient): Promise<Partial<NodeReport>> {
  const report = parseMetrics(await text(client.stream("/metrics")));
  return report.isManager ? { ...report, ...(await readMembers(client)) } : report;
}

/** Needs no leader. A manager before 0.5.0 reports no logins, and only the managers' addresses. */
export async function readMembers(
  client: EngineClient,
): Promise<Pick<NodeReport, "members" | "last">> {
  const own = await client.get<MembersJson>(MEMBERS_PATH).catch(ignoreNotFound);
  if (own) return { members: own.Nodes, last: [own.LastTerm, own.LastIndex] };
  const { summary, nodes } = await client.get<Overview>("/board/api/overview");
  const members = nodes.map(({ id, name }): MemberJson => {
    const manager = summary.managers.find(({ nodeId }) => nodeId === id);
    const [Manager, Address] = [manager !== undefined, manager ? hostOf(manager.address) : ""];
    return {
      ID: id,
      Hostname: name,
      Address,
      Login: "",
      Manager,
      Voter: Manager,
      Witness: false,
      Answers: false,
    };
  });
  return { members };
}
