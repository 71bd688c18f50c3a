import type { BoardSource } from "../../api/board/board-source.ts";
import { controlOf } from "../../api/control-client.ts";
import { OperationalError } from "../../base/errors.ts";
import { expiryText } from "../../manager/board/problems/cluster-problems.ts";
import {
  overviewIn,
  scopeOf,
  timelineIn,
  volumesIn,
  type DeployerScope,
} from "../../manager/board/deployer-views.ts";
import { lanesOf, withOutages } from "../../manager/board/lanes.ts";
import { imageOf } from "../../manager/board/rows.ts";
import { missing } from "../../manager/store/batch.ts";
import { mountsNamedVolume } from "../../model/task/named-volumes.ts";
import type { NodeDetails, ServiceDetails, SpecRow } from "../../model/board/details.ts";
import { bytesText } from "../../model/board/text.ts";
import { isProxy } from "../../model/proxy/proxy-service.ts";
import { routeName, routesOf } from "../../model/proxy/routes.ts";
import { isBroken, settingsNote } from "../../model/proxy/status-text.ts";
import { UsageService } from "../../wire/generated/services.ts";
import { readProxyStatus } from "../proxy/lazy-proxy.ts";
import { planAction, runAction } from "./actions.ts";
import type { BoardDeps } from "./board-deps.ts";
import { Feed } from "./feed.ts";
import { validityOf } from "./live-facts.ts";
import { specRows } from "../../features/plans/node/spec-rows.ts";
import { explainBalancing } from "../../manager/control-api/services/explanations.ts";
import { boardHistory } from "../../features/plans/node/history.ts";
import { disksOf, percentFull } from "../../model/disks/space.ts";
import { Reports } from "./reports.ts";
import { mountRows } from "../../manager/board/data/volume-rows.ts";
import {
  aboutRows,
  readableRows,
  withoutInternalLabels,
} from "../../manager/board/service-facts.ts";
import { sitesOf } from "../../manager/board/sites.ts";
import { timelineOf } from "../../manager/board/timeline.ts";
import { incidentsOf } from "../../manager/replicated-store/records/incident-records.ts";
import { allProjects } from "../../manager/replicated-store/records/project-records.ts";
import { readTraffic } from "./site-traffic.ts";
import { readEntryStatus } from "../../manager/control-api/services/entry.ts";
import { withKeptUsage } from "../../manager/history/kept-usage.ts";

const USAGE_TIMEOUT_MS = 2000;

/** Answers the board's requests from one running manager. */
export function boardSource(deps: BoardDeps): BoardSource {
  const { store, usage, history } = deps.manager;
  const reports = new Reports(deps);
  // A weak reference lets an ended feed's projection be collected.
  let latest: WeakRef<Feed> | undefined;
  const feed = (): Feed => {
    const running = latest?.deref();
    if (running && !running.hasEnded) return running;
    const started = new Feed(deps);
    latest = new WeakRef(started);
    return started;
  };
  const limited = <T>(
    all: T,
    stacks: readonly string[] | undefined,
    limit: (scope: DeployerScope, all: T) => T,
  ): T => (stacks ? store.view((tx) => limit(scopeOf(tx, stacks), all)) : all);
  const timeline = () => store.view((tx) => timelineOf(incidentsOf(tx), allProjects(tx)));
  return {
    control: () => deps.manager.control(),
    overview: async (signal, stacks) => limited(await feed().overview(signal), stacks, overviewIn),
    events: (signal) => feed().events(signal),
    plan: (action, signal) => planAction(deps, action, signal),
    run: (action, signal, control) => runAction(deps, action, signal, control),
    node: (id, signal) => nodeDetails(deps, reports, id, signal),
    hosts: () => reports.hosts(),
    service: (id) => serviceDetails(deps, reports, id),
    usage: (id) => withKeptUsage(history?.samples, id, usage.samples(id)),
    keptLogs: history?.logs,
    volumes: async (signal, stacks) => limited(await reports.volumes(signal), stacks, volumesIn),
    risks: (signal) => reports.risks(signal),
    sites: async () => {
      const { clock } = deps;
      const proxy = await readProxyStatus({ store, clock });
      return store.view((tx) => sitesOf(tx, proxy, readEntryStatus(tx, clock.wallMs())));
    },
    traffic: (site, period) => readTraffic(deps.manager, site, period, deps.clock.wallMs()),
    timeline: (stacks) => limited(timeline(), stacks, timelineIn),
    routes: (id) => routeRows(deps, id),
    linkKey: () => {
      const root = store.view((tx) => tx.clusters.all()[0]?.rootCa);
      if (root?.joinTokens)
        return Buffer.concat([root.caKey, Buffer.from(root.joinTokens.manager)]);
      throw new OperationalError(
        "unavailable",
        "This manager has not loaded the cluster's state yet",
      );
    },
  };
}

function serviceDetails(
  { manager: { store, usage }, clock }: BoardDeps,
  reports: Reports,
  id: string,
): Omit<ServiceDetails, "routes"> {
  return store.view((tx) => {
    const service = tx.services.get(id);
    if (!service) throw missing("service", id);
    if (mountsNamedVolume(service.spec.task)) void reports.refreshSizes();
    const shown = {
      ...service,
      spec: withoutInternalLabels(service.spec),
      previousSpec: service.previousSpec && withoutInternalLabels(service.previousSpec),
    };
    return {
      ...withOutages(lanesOf(tx, service, clock.wallMs()), id, incidentsOf(tx)),
      about: aboutRows(tx, service),
      mounts: mountRows(reports.dataView(tx), service),
      spec: readableRows(specRows(tx, shown)),
      revisions: boardHistory(tx, id),
      balancing: explainBalancing(tx, id, clock.wallMs()),
      usage: usage.samples(id),
    };
  });
}

async function routeRows({ manager: { store }, clock }: BoardDeps, id: string): Promise<SpecRow[]> {
  const spec = store.view((tx) => tx.services.get(id)?.spec);
  const listsAll = spec !== undefined && isProxy(spec.annotations);
  if (!listsAll && routesOf(spec).length === 0) return [];
  const status = await readProxyStatus({ store, clock });
  return status.routes
    .filter(({ serviceId }) => listsAll || serviceId === id)
    .map((route) => ({
      name: routeName(route),
      value: isBroken(status, route)
        ? `${route.serviceName}:${route.port}, broken`
        : `${route.serviceName}:${route.port}, ${route.healthyTasks} of ${route.desiredTasks} tasks healthy${settingsNote(route)}. Certificate: ${route.certificate}`,
    }));
}

async function nodeDetails(
  { manager, clock }: BoardDeps,
  reports: Reports,
  nodeId: string,
  signal: AbortSignal,
): Promise<NodeDetails> {
  const { store, usage } = manager;
  const node = store.view((tx) => tx.nodes.get(nodeId));
  if (!node) throw missing("node", nodeId);
  const control = controlOf(manager, clock, USAGE_TIMEOUT_MS);
  // The other details are still useful without a leader.
  const report = await control(UsageService.GetReport, { nodeId }, signal).catch(() => undefined);
  const used = new Map(report?.tasks.map(({ taskId, memory }) => [taskId, { usedMemory: memory }]));
  const { platform, engine } = node.description ?? {};
  const disks = report?.disk ? disksOf(report) : usage.disks(nodeId);
  const validity = validityOf(node.certificate?.certificate);
  const facts = {
    Address: node.status.addr,
    Platform: platform && `${platform.os}/${platform.architecture}`,
    Engine: engine?.engineVersion,
    Labels: Object.entries(node.spec.annotations.labels)
      .map((pair) => pair.join("="))
      .join(", "),
    Disk: disks
      .map(
        (disk) =>
          `${disks.length > 1 ? `${disk.path}: ` : ""}${percentFull(disk)} % of ${bytesText(disk.total)}`,
      )
      .join(", "),
    Certificate: validity && expiryText(validity.toMs - clock.wallMs()),
  };
  const [host] = await reports.hosts(nodeId);
  return {
    ...(host && { host }),
    facts: Object.entries(facts).flatMap(([name, value = ""]) =>
      value === "" ? [] : { name, value },
    ),
    tasks: store
      .view((tx) => tx.tasks.onNode(nodeId))
      .map(({ id, spec }) => ({ id, image: imageOf(spec), ...used.get(id) })),
    usage: await withKeptUsage(manager.history?.samples, nodeId, usage.samples(nodeId)),
  };
}
