import { returns, stringParameter } from "../../../api/description/operation.ts";
import { json, type ApiRoute } from "../../../api/http/request.ts";
import { BOOLEAN, TEXT, objectOf } from "../../../api/json/codec/schema.ts";
import { adviseUpgrade } from "../../../api/swarm/old-leader.ts";
import { CHECK_TAG_PATH, type TagCheckJson } from "../../../model/images/image-types.ts";
import { KeptImagesService } from "../../../wire/generated/services.ts";

export const CHECK_TAG_ROUTE: ApiRoute = {
  method: "POST",
  path: CHECK_TAG_PATH,
  access: "read image",
  summary:
    "Ask a registry whether a service's pinned tag has another image for the nodes' platforms.",
  query: { reference: stringParameter("NAME:TAG@DIGEST") },
  headers: { "X-Registry-Auth": stringParameter("The login, as for a service.") },
  answers: returns("The tag's digest, and the verdict.", () =>
    objectOf({ Digest: TEXT, Moved: BOOLEAN }),
  ),
  handle: async ({ control, signal, query, headers }) => {
    const request = {
      source: query.get("reference") ?? "",
      registryAuth: String(headers["x-registry-auth"] ?? ""),
    };
    const { digest, movedMs } = await control(KeptImagesService.CheckTag, request, signal).catch(
      adviseUpgrade("check tags"),
    );
    return json({ Digest: digest, Moved: movedMs > 0 } satisfies TagCheckJson);
  },
};
