import { onBehalfOf } from "../../manager/control-api/control-deps.ts";
import { precondition } from "../../manager/validation/refuse.ts";
import { proxySettings } from "../../model/proxy/settings.ts";
import { serve, type Route } from "../../system/rpc.ts";
import { SiteCertificatesService as Service } from "../../wire/generated/services.ts";
import type { ProxyDeps } from "./proxy-deps.ts";

/** The handlers load only once the proxy is enabled. */
export function certificateCalls(base: ProxyDeps): readonly Route[] {
  const load = async () => {
    if (!base.loadIssuance || !base.store.view((tx) => proxySettings(tx.clusters.all()[0]))) {
      precondition('the proxy is not enabled: run "skein proxy enable" first');
    }
    const deps = { ...base, ...(await base.loadIssuance()) };
    return { deps, commands: await import("../../features/proxy/manager/issuance/commands.ts") };
  };
  return [
    serve(Service.List, async () => {
      const { deps, commands } = await load();
      return { certificates: commands.listCertificates(deps) };
    }),
    serve(Service.Add, async (request, context) => {
      const { deps, commands } = await load();
      return commands.addCertificate(deps, request, onBehalfOf(context));
    }),
    serve(Service.Remove, async ({ reference }, context) => {
      const { deps, commands } = await load();
      await commands.removeCertificate(deps, reference, onBehalfOf(context));
      return {};
    }),
    serve(Service.Renew, async ({ reference }, context) => {
      const { deps, commands } = await load();
      await commands.renewCertificate(deps, reference, onBehalfOf(context));
      return {};
    }),
    serve(Service.Root, async (_, context) => {
      const { deps, commands } = await load();
      return { certificate: (await commands.clusterRoot(deps, onBehalfOf(context))).certificate };
    }),
  ];
}
