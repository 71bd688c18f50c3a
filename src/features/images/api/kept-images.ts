import { arrayOf, returns } from "../../../api/description/operation.ts";
import { json, type ApiRoute } from "../../../api/http/request.ts";
import {
  COUNT,
  TEXT,
  TEXTS,
  objectOf,
  type SchemaBuilder,
} from "../../../api/json/codec/schema.ts";
import { adviseUpgrade } from "../../../api/swarm/old-leader.ts";
import { KEPT_IMAGES_PATH, type KeptImageJson } from "../../../model/images/image-types.ts";
import { KeptImagesService } from "../../../wire/generated/services.ts";

const KEPT_IMAGE: SchemaBuilder = () =>
  objectOf({
    Reference: TEXT,
    Platform: TEXT,
    Size: COUNT,
    Services: TEXTS,
    Holders: TEXTS,
    ManagerCount: COUNT,
    Problem: TEXT,
  });

export const KEPT_IMAGES_ROUTE: ApiRoute = {
  method: "GET",
  path: KEPT_IMAGES_PATH,
  access: "read image",
  summary: "List the images that the cluster keeps from registries.",
  answers: returns("One for each stack, image and platform.", arrayOf(KEPT_IMAGE)),
  handle: async ({ control, signal }) => {
    const { images, managerCount } = await control(KeptImagesService.List, {}, signal).catch(
      adviseUpgrade("keep images"),
    );
    return json(
      images.map((each): KeptImageJson => ({
        Reference: each.source,
        Platform: each.platform,
        Size: each.size,
        Services: each.services,
        Holders: each.holders,
        ManagerCount: managerCount,
        Problem: each.problem,
      })),
    );
  },
};
