import {
  makeGetExtensionResponse,
  makeGetResourceResponse,
  makeGetVolumeResponse,
  makeListResourcesResponse,
  makeListVolumesResponse,
} from "../../model/generated/types.ts";
import { serve, type Route } from "../../system/rpc.ts";
import { ControlService } from "../../wire/generated/services.ts";
import type { ReadTx, Store } from "../store/store.ts";
import type { ControlDeps } from "./control-deps.ts";
import { notFound, unimplemented } from "../validation/refuse.ts";

/** Volumes, resources and extensions can be read, but writing them is not supported yet. */
export function readOnlyObjectCalls({ store }: ControlDeps): readonly Route[] {
  const find: Find = (kind, id, read) => store.view(read) ?? notFound(kind, id);
  return [...extensionRoutes(find, store), ...unimplementedRoutes()];
}

type Find = <T>(kind: string, id: string, read: (tx: ReadTx) => T | undefined) => T;

function extensionRoutes(find: Find, store: Store): readonly Route[] {
  return [
    serve(ControlService.GetVolume, async ({ volumeId }) =>
      makeGetVolumeResponse({
        volume: find("volume", volumeId, (tx) => tx.volumes.get(volumeId)),
      }),
    ),
    serve(ControlService.ListVolumes, async () =>
      makeListVolumesResponse({ volumes: store.view((tx) => tx.volumes.all()) }),
    ),
    serve(ControlService.GetResource, async ({ resourceId }) =>
      makeGetResourceResponse({
        resource: find("resource", resourceId, (tx) => tx.resources.get(resourceId)),
      }),
    ),
    serve(ControlService.ListResources, async () =>
      makeListResourcesResponse({ resources: store.view((tx) => tx.resources.all()) }),
    ),
    serve(ControlService.GetExtension, async ({ extensionId }) =>
      makeGetExtensionResponse({
        extension: find("extension", extensionId, (tx) => tx.extensions.get(extensionId)),
      }),
    ),
  ];
}

function unimplementedRoutes(): readonly Route[] {
  const refuse = (feature: string) => async (): Promise<never> =>
    unimplemented(`${feature} are not supported yet`);
  return [
    serve(ControlService.CreateVolume, refuse("cluster volumes")),
    serve(ControlService.UpdateVolume, refuse("cluster volumes")),
    serve(ControlService.RemoveVolume, refuse("cluster volumes")),
    serve(ControlService.CreateResource, refuse("resources")),
    serve(ControlService.UpdateResource, refuse("resources")),
    serve(ControlService.RemoveResource, refuse("resources")),
    serve(ControlService.CreateExtension, refuse("extensions")),
    serve(ControlService.RemoveExtension, refuse("extensions")),
  ];
}
