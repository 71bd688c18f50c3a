/** Defaults for arguments that released callers omit. */
import type { AttachingProxy } from "../../src/api/networks/attaching-proxy.ts";
import { OperationalError } from "../../src/base/errors.ts";
import { withDefaults, withMembers } from "../wrap.ts";
import { NetworkedContainers } from "../api/networked-containers.ts";

/** As released, a node without `attachments` attaches containers through a label. */
export function wrapAttachingProxy(current: typeof AttachingProxy): typeof AttachingProxy {
  return new Proxy(current, {
    construct(target, [deps]: ConstructorParameters<typeof AttachingProxy>, subclass) {
      const node = deps.node as Partial<typeof deps.node> | undefined;
      if (!node?.attachments) return new NetworkedContainers(deps);
      const complete = withDefaults(deps.node, {
        attachmentsReady: () => Promise.resolve(),
        sessionChannel: () => {
          throw new OperationalError("unimplemented", "This node does not expose its session");
        },
      });
      return Reflect.construct(target, [withMembers(deps, { node: complete })], subclass) as object;
    },
  });
}
