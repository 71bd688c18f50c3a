import { OperationalError } from "../../../base/errors.ts";
import { shortened } from "../../../base/text.ts";
import type { ImageSummary, StoredImage } from "../../../model/generated/types.ts";
import {
  MAX_NAME_CHARS,
  STORE_HOST,
  imageKey,
  isImageName,
  isTag,
  refersTo,
  splitReference,
} from "../../../model/images/reference.ts";
import { Wake } from "../../../system/async/wake.ts";
import type { Clock } from "../../../system/clock.ts";
import { ImagesService } from "../../../wire/generated/services.ts";
import { ApiError, badRequest, withoutRpcPrefix } from "../../../api/api-error.ts";
import {
  OK,
  json,
  param,
  type ApiRequest,
  type ApiResponse,
  type ApiRoute,
} from "../../../api/http/request.ts";
import { imageJson, pushedJson } from "./image-json.ts";
import type { ImagePushRequest, NodeControl, PushProgress } from "../../../api/node-control.ts";
import { adviseUpgrade } from "../../../api/swarm/old-leader.ts";
import { checkOwnImage } from "../../../model/access/rules/image-rules.ts";
import {
  returns,
  arrayOf,
  stringParameter,
  sends,
  DONE,
  anyObject,
} from "../../../api/description/operation.ts";
import {
  type SchemaBuilder,
  objectOf,
  TEXTS,
  TEXT,
  COUNT,
} from "../../../api/json/codec/schema.ts";
import type { PushLine } from "../../../model/images/image-types.ts";
import { buildsRoute } from "./builds.ts";
import { KEPT_IMAGES_ROUTE } from "./kept-images.ts";
import { CHECK_TAG_ROUTE } from "./tag-checks.ts";
import { matchesPattern } from "../../../model/access/rules/patterns.ts";

const PROGRESS_MS = 250;

interface ImageDeps {
  readonly node: NodeControl;
  readonly clock: Clock;
}

const IMAGE: SchemaBuilder = () =>
  objectOf({
    Reference: TEXT,
    Name: TEXT,
    Tags: TEXTS,
    Digest: TEXT,
    Size: COUNT,
    Platforms: TEXTS,
    PushedAt: TEXT,
    Services: TEXTS,
    Holders: TEXTS,
    ManagerCount: COUNT,
  });

const PUSH_ANSWERS = sends("One JSON object per line: Progress, and finally Pushed or Error.");

/** Clients pin a tag with this call. The engine cannot answer it, because it has no token. */
const DISTRIBUTION_ROUTE: ApiRoute = {
  method: "GET",
  path: `/distribution/${STORE_HOST}/{reference*}/json`,
  access: "read image",
  summary: "Resolve a tag of the store to its digest and platforms.",
  answers: returns("The descriptor and the platforms.", anyObject),
  handle: async (request) => {
    const { digest, blobs, platforms } = await findImage(request);
    const size = blobs.find((blob) => blob.digest === digest)?.size;
    return json({ Descriptor: { digest, size }, Platforms: platforms });
  },
};

/** The cluster's image store. Not part of Docker's API, whose `/images` reaches one engine. */
export function imageRoutes(deps: ImageDeps): readonly ApiRoute[] {
  return [
    KEPT_IMAGES_ROUTE,
    CHECK_TAG_ROUTE,
    buildsRoute(deps.node),
    {
      method: "GET",
      path: "/skein/images",
      access: "read image",
      summary: "List the images of the cluster's store.",
      answers: returns("The images.", arrayOf(IMAGE)),
      handle: async (request) => {
        const { images, managerCount } = await listImages(request);
        return json(images.map((each) => imageJson(each, managerCount)));
      },
    },
    {
      method: "POST",
      path: "/skein/images",
      access: "create image",
      summary: "Push an image of this manager's engine to the store.",
      query: { image: stringParameter("NAME or NAME:TAG in the engine.") },
      answers: PUSH_ANSWERS,
      handle: (request) => startPush(deps, request),
    },
    {
      method: "POST",
      path: "/skein/images/archive",
      access: "create image",
      summary: "Push the body, an archive of `docker image save` with one image, to the store.",
      query: { image: stringParameter("NAME or NAME:TAG in the store.") },
      answers: PUSH_ANSWERS,
      handle: (request) =>
        startPush(deps, request, request.bytes ?? badRequest("the body must be an image archive")),
    },
    {
      method: "DELETE",
      path: "/skein/images/{reference*}",
      access: "delete image",
      summary: "Remove an image that no service needs from the store.",
      answers: DONE,
      handle: async (request) => {
        const key = imageKey(await findImage(request));
        await request.control(ImagesService.Remove, { key }, request.signal);
        return OK;
      },
    },
    DISTRIBUTION_ROUTE,
  ];
}

async function startPush(
  deps: ImageDeps,
  request: ApiRequest,
  archive?: PushTarget["archive"],
): Promise<ApiResponse> {
  const target = { ...pushTarget(request.query.get("image") ?? ""), archive };
  // The leader checks this too, but only after the upload.
  const [{ stacks }, [stack = ""]] = [request.caller, target.name.split("/")];
  if (stacks) checkOwnImage(matchesPattern(stacks, stack) ? [stack] : stacks, target.name);
  await listImages(request); // Fails early without a leader that has the store.
  return { kind: "lines", objects: push(deps, request, target) };
}

function listImages({ control, signal }: ApiRequest): Promise<{
  readonly images: readonly ImageSummary[];
  readonly managerCount: number;
}> {
  return control(ImagesService.List, {}, signal).catch(adviseUpgrade("store images"));
}

/** Accepts `NAME[:TAG]`, `NAME@DIGEST`, or a prefix of the digest that only one image has. */
async function findImage(request: ApiRequest): Promise<StoredImage> {
  const text = param(request, "reference");
  const reference = splitReference(text);
  const images = (await listImages(request)).images.flatMap(({ image }) => image ?? []);
  const named = images.find((each) => refersTo(reference, each));
  if (named) return named;
  const prefix = /^(?:sha256:)?([0-9a-f]{12,64})$/.exec(text)?.[1];
  const matches = images.filter(({ digest }) => prefix && digest.startsWith(`sha256:${prefix}`));
  const [match] = matches;
  if (!match) throw new ApiError(404, `image ${shortened(text, 300)} not found`);
  if (matches.length > 1)
    badRequest(`image ${text} has several names: use one, such as ${imageKey(match)}`);
  return match;
}

type PushTarget = Pick<ImagePushRequest, "source" | "archive" | "name" | "tag">;

function pushTarget(source: string): PushTarget {
  const { name, tag: written, digest } = splitReference(source);
  const tag = written === "" ? "latest" : written;
  const isId = /^(sha256:)?[0-9a-f]{64}$/.test(source);
  if (isId || digest !== "" || !isImageName(name) || !isTag(tag)) {
    badRequest(
      `image: use NAME or NAME:TAG, with a lower-case name of at most ${MAX_NAME_CHARS} characters. "docker tag" names an image`,
    );
  }
  return { source, name, tag };
}

/** The status is sent first, so a failure is the last line, as in Docker's streams. */
async function* push(
  { node, clock }: ImageDeps,
  { control, signal }: ApiRequest,
  target: PushTarget,
): AsyncGenerator<PushLine> {
  const state: { progress?: () => PushProgress; isEnded?: true } = {};
  const ended = new Wake();
  const onProgress = (read: () => PushProgress): void => void (state.progress = read);
  const pushed = node.pushImage({ ...target, control, onProgress }, signal).finally(() => {
    state.isEnded = true;
    ended.set();
  });
  pushed.catch(() => undefined); // Awaited below, unless the client disconnects.
  for (;;) {
    await ended.wait(signal, { clock, ms: PROGRESS_MS });
    if (state.isEnded || signal.aborted) break;
    const { step, bytes, totalBytes } = state.progress?.() ?? { step: "upload", bytes: 0 };
    yield { Progress: { Step: step, Bytes: bytes, TotalBytes: totalBytes } };
  }
  try {
    yield { Pushed: pushedJson(await pushed) };
  } catch (error) {
    if (!(error instanceof OperationalError || error instanceof ApiError)) throw error;
    yield { Error: withoutRpcPrefix(error.message) };
  }
}
