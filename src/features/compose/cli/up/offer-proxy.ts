import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { PUBLISHED_PORTS } from "../../../../model/proxy/proxy-service.ts";
import { ignoreFailure, pullAndInspect } from "../../../images/cli/inspect-image.ts";
import { readProxyStatus } from "../../../proxy/cli/proxy-status.ts";
import { describeDisplaced } from "../../../proxy/cli/proxy-switch.ts";
import type { Services } from "../../core/up/order.ts";
import { serviceLabelsOf } from "../../core/up/service-labels.ts";
import type { FreedPorts } from "../../../../cli/prompts/taken-ports.ts";
import type { Swarm } from "../../../../cli/engine-api/swarm.ts";
import type { Project } from "../files/read-project.ts";
import type { Offer } from "../../core/up/effects.ts";
import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { composeNameOf, isOrphan } from "../../core/project/project-services.ts";
import type { ScopeFlags } from "../../core/up/select-services.ts";

const OFFER =
  "Routes need the proxy, which is not enabled. It opens ports 80 and 443 on the hosts, and orders " +
  "certificates, by default from Let's Encrypt. That accepts the issuer's terms of service.";
const DISPLACED_REMEDY =
  "Stop that program first, or take its port with 'skein proxy enable --yes'";

/** `offer` asks on a terminal if a service has a route. */
export type ProxyChoice = "enable" | "offer";

/** Returns undefined unless the deployment enables the proxy, or offers to. */
export async function offerProxy(
  context: CommandContext,
  project: Project,
  { services, freed }: { readonly services: Services; readonly freed: FreedPorts | undefined },
  {
    proxy: choice,
    removeOrphans,
  }: Pick<ScopeFlags, "removeOrphans"> & { readonly proxy?: ProxyChoice | undefined },
): Promise<Offer | undefined> {
  const isReplaced = (each: Service): boolean =>
    each.Spec.Labels?.[STACK_LABEL] === project.name &&
    (services.has(composeNameOf(project.name, each)) ||
      (removeOrphans === true && isOrphan(project, each)));
  const names = [...services.keys()];
  const isDisabled = async (): Promise<boolean> =>
    // With names, the manager does not probe the ports of all routes.
    (await readProxyStatus(context, names)).State === "disabled";
  if (choice === "enable") {
    if (await context.client.isDeployer())
      refuse('--enable-proxy needs an admin: omit it, and ask one to run "skein proxy enable"');
    if (!(await isDisabled())) return undefined;
    const user = await portUser(context, services, isReplaced);
    if (user !== undefined)
      refuse(
        `--enable-proxy: ${user} publishes port 80 or 443: remove those ports from the files, or the service with --remove-orphans`,
      );
    const displaced = await describeDisplaced(context, freed);
    if (displaced) refuse(`${displaced} Nothing was changed.\n${DISPLACED_REMEDY}`);
    return {};
  }
  if (!choice || !context.ask || !hasRoutes(services) || (await context.client.isDeployer()))
    return undefined;
  if (!(await isDisabled().catch(ignoreFailure)) || (await portUser(context, services, isReplaced)))
    return undefined;
  const displaced = await describeDisplaced(context, freed);
  if (displaced) {
    context.stderr.write(
      `WARNING: routes need the proxy, which stays disabled. ${displaced}\n${DISPLACED_REMEDY}\n`,
    );
    return undefined;
  }
  return { question: { lines: [OFFER], text: "Enable the HTTPS proxy?" } };
}

export function hasRoutes(services: Services): boolean {
  return [...services.values()].some((each) => LABELS.route.isSet(serviceLabelsOf(each)));
}

/** Returns a service of the files or of the cluster that will publish one of the proxy's ports. */
async function portUser(
  { client }: CommandContext,
  services: Services,
  isReplaced: (service: Service) => boolean,
): Promise<string | undefined> {
  for (const [key, { ports = [] }] of services)
    if (ports.some(({ published, protocol }) => isProxyPort(published, protocol))) return key;
  const all = await client.get<Service[]>("/services");
  return all.find((each) => hasProxyPort(each) && !isReplaced(each))?.Spec.Name;
}

export function hasProxyPort({ Spec: spec }: Service): boolean {
  return (spec.EndpointSpec?.Ports ?? []).some((each) =>
    isProxyPort(each.PublishedPort, each.Protocol),
  );
}

/** Pulls early, to shorten the outage between the stop of the project's own proxy and the start of Skein's. */
export async function pullProxyImage(context: CommandContext): Promise<void> {
  const { Spec: spec } = await context.client.get<Swarm>("/swarm");
  await pullAndInspect(context, LABELS.proxyImage.read(spec.Labels), false);
}

function isProxyPort(port: number | undefined, protocol = "tcp"): boolean {
  return protocol !== "udp" && Object.values(PUBLISHED_PORTS).some((each) => each === port);
}
