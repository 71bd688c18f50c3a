import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { confirm } from "../../../../cli/prompts/confirm.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { PUBLISHED_PORTS } from "../../../../model/proxy/proxy-service.ts";
import { ignoreFailure } from "../../../images/cli/inspect-image.ts";
import { readProxyStatus } from "../../../proxy/cli/proxy-status.ts";
import { describeDisplaced } from "../../../proxy/cli/proxy-switch.ts";
import type { Services } from "../../core/up/order.ts";
import { serviceLabelsOf } from "../../core/up/service-labels.ts";

const OFFER =
  "Routes need the proxy, which is not enabled. It opens ports 80 and 443 on the hosts, and orders " +
  "certificates, by default from Let's Encrypt. That accepts the issuer's terms of service.\n";
const DISPLACED_REMEDY =
  "Stop that program first, or take its port with 'skein proxy enable --yes'";

/** `offer` asks on a terminal if a service has a route. */
export type ProxyChoice = "enable" | "offer";

/** Returns true if the deployment must enable the proxy. Changes nothing. */
export async function mustEnableProxy(
  context: CommandContext,
  services: Services,
  choice: ProxyChoice | undefined,
): Promise<boolean> {
  const names = [...services.keys()];
  const isDisabled = async (): Promise<boolean> =>
    // With names, the manager does not probe the ports of all routes.
    (await readProxyStatus(context, names)).State === "disabled";
  if (choice === "enable") {
    if (await context.client.isDeployer())
      refuse('--enable-proxy needs an admin: omit it, and ask one to run "skein proxy enable"');
    if (!(await isDisabled())) return false;
    const user = await portUser(context, services);
    if (user !== undefined)
      refuse(`--enable-proxy: ${user} publishes port 80 or 443. Deploy it without those first`);
    const displaced = await describeDisplaced(context);
    if (displaced) refuse(`${displaced} Nothing was changed.\n${DISPLACED_REMEDY}`);
    return true;
  }
  const hasRoutes = [...services.values()].some((each) =>
    LABELS.route.isSet(serviceLabelsOf(each)),
  );
  if (!choice || !context.ask || !hasRoutes || (await context.client.isDeployer())) return false;
  if (!(await isDisabled().catch(ignoreFailure)) || (await portUser(context, services)))
    return false;
  const displaced = await describeDisplaced(context);
  if (displaced) {
    context.stderr.write(
      `WARNING: routes need the proxy, which stays disabled. ${displaced}\n${DISPLACED_REMEDY}\n`,
    );
    return false;
  }
  context.stderr.write(OFFER);
  return (await confirm(context, "Enable the HTTPS proxy?")) === true;
}

/** Returns a service of the files or of the cluster that publishes one of the proxy's ports. */
async function portUser(
  { client }: CommandContext,
  services: Services,
): Promise<string | undefined> {
  const isProxyPort = (port: number | undefined, protocol = "tcp"): boolean =>
    protocol !== "udp" && Object.values(PUBLISHED_PORTS).some((each) => each === port);
  for (const [key, { ports = [] }] of services)
    if (ports.some(({ published, protocol }) => isProxyPort(published, protocol))) return key;
  return (await client.get<Service[]>("/services")).find(({ Spec: spec }) =>
    spec.EndpointSpec?.Ports?.some((each) => isProxyPort(each.PublishedPort, each.Protocol)),
  )?.Spec.Name;
}
