import type { ImagePushRequest, PushedImage } from "../../api/node-control.ts";
import { OperationalError, errorCodeOf } from "../../base/errors.ts";
import { makeStoredImage } from "../../model/generated/types.ts";
import { storeReference } from "../../model/images/reference.ts";
import { PUSH_TAG_PREFIX } from "../../model/images/retention.ts";
import { withReserves } from "../../model/node/witness.ts";
import { childController } from "../../system/async/deadline.ts";
import type { Context } from "../../system/context.ts";
import type { Dialer } from "../../system/rpc.ts";
import { pathOf, type DockerHttp } from "../../worker/engine/docker/docker-http.ts";
import type { Manager } from "../manager/manager.ts";
import type { LoopbackRegistry } from "../../features/images/node/registry.ts";
import { Upload } from "../../features/images/node/upload.ts";
import { publishImage } from "../../features/images/node/store/publish.ts";

export interface PushDeps extends Pick<Context, "clock" | "entropy"> {
  readonly http: DockerHttp;
  readonly registry: LoopbackRegistry;
  readonly manager: Manager;
  readonly dialer: Pick<Dialer, "certified">;
}

/** Pushes an archive, or an image of this manager's engine, to the store. */
export async function pushImage(
  deps: PushDeps,
  request: ImagePushRequest,
  signal: AbortSignal,
): Promise<PushedImage> {
  const { manager, dialer } = deps;
  const { name, tag, control, onProgress } = request;
  const { blobs } = manager.images;
  const upload = new Upload(blobs.files, blobs.pin());
  try {
    onProgress(() => ({ step: "upload", bytes: upload.receivedBytes }));
    if (request.archive) {
      const { receiveArchive } = await import("../../features/images/node/archive.ts");
      await receiveArchive(upload, request.archive());
    } else await receive(deps, request, upload, signal);
    const image = makeStoredImage({ ...(await upload.contents()), name, tags: [tag] });
    const totalBytes = image.blobs.reduce((sum, { size }) => sum + size, 0);
    await publishImage(
      {
        ...deps,
        control,
        members: () =>
          manager.store.view((tx) =>
            withReserves(manager.status().members, (id) => tx.nodes.get(id)),
          ),
        dial: ({ raftId, address }) =>
          raftId === manager.status().raftId ? manager.agentChannel() : dialer.certified(address),
        onProgress: (bytes) => onProgress(() => ({ step: "replicate", bytes, totalBytes })),
      },
      image,
      signal,
    );
    return { image, sentBytes: upload.receivedBytes };
  } finally {
    await upload.close();
  }
}

async function receive(
  { http, registry }: PushDeps,
  { source, name }: ImagePushRequest,
  upload: Upload,
  parent: AbortSignal,
): Promise<void> {
  const inspection = await http.call(
    { path: `/images/${encodeURIComponent(source)}/json` },
    parent,
  );
  const id = inspection.at("Id").text();
  // Derived from the id, so that concurrent pushes of one name cannot replace each other's image.
  const tag = PUSH_TAG_PREFIX + id.slice(-16);
  const repo = storeReference({ name, tag: "", digest: "" });
  await http.call({ method: "POST", path: pathOf(`/images/${id}/tag`, { repo, tag }) }, parent);
  const { controller, release } = childController(parent);
  const grant = await registry.grant((call) =>
    upload.serve(call).catch((error: unknown) => {
      // The engine would send the layer five more times, and then hide the reason.
      if (errorCodeOf(error) === "resourceExhausted") controller.abort(error);
      throw error;
    }),
  );
  try {
    const path = pathOf(`/images/${repo}/push`, { tag });
    const headers = { "x-registry-auth": grant.auth };
    for await (const line of await http.stream(
      { method: "POST", path, headers },
      controller.signal,
    )) {
      const error = line.at("errorDetail").at("message").text() || line.at("error").text();
      if (error !== "") throw new OperationalError("unknown", `The engine cannot push: ${error}`);
    }
  } catch (error) {
    controller.signal.throwIfAborted();
    throw error;
  } finally {
    release();
    await grant.revoke();
  }
}
