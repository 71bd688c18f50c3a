import { errorCodeOf } from "../../../base/errors.ts";
import { parseJson } from "../../../base/json.ts";
import {
  makeImportVolumeRequest,
  makeVolumeChunk,
  type Conversion,
  type ImportVolumeRequest,
  type VolumeProgress,
  makeConvertRequest,
} from "../../../model/generated/types.ts";
import { VolumesService } from "../../../wire/generated/services.ts";
import { badRequest } from "../../../api/api-error.ts";
import {
  list,
  param,
  strictFlag,
  type ApiRequest,
  type ApiRoute,
} from "../../../api/http/request.ts";
import { textMap } from "../../../api/json/codec/values.ts";
import type { NodeControl } from "../../../api/node-control.ts";
import { findNode } from "../../../api/objects/lookup.ts";
import { conversion, volumeCopy, volumeProgress, volumeSummary } from "../json/volume-json.ts";
import { leftoverRoutes } from "./leftovers.ts";
import { must } from "../../../base/assert.ts";
import { dataOf } from "../../../system/async/streams.ts";
import { deployerMethod } from "../../../wire/deployer-methods.ts";
import { errorLine, optionsOf, rethrow, started } from "../../../api/http/long-calls.ts";
import {
  stringParameter,
  booleanParameter,
  returns,
  arrayOf,
  sends,
} from "../../../api/description/operation.ts";

type Leader = Pick<NodeControl, "control">;

const TARGET_NODE = stringParameter("Name or ID of the node. By default, the leader chooses.");

/** The routes that reach a volume's files. They take as long as those need, without a deadline. */
export function volumeDataRoutes(node: Leader): readonly ApiRoute[] {
  return [
    ...leftoverRoutes(node),
    {
      method: "DELETE",
      path: "/skein/volumes/{name}",
      access: "delete volume",
      summary: "Delete a volume's copies and their data.",
      query: {
        node: stringParameter("Delete only the copy on this node."),
        superseded: booleanParameter("Delete only superseded copies."),
        keep: booleanParameter("Keep the data of a volume in a pool for a day, as `KeptAs`."),
      },
      answers: returns("The deleted copies.", arrayOf(volumeCopy.schema)),
      handle: async (request) => {
        const removal = {
          ...(await targetOf(request)),
          onlySuperseded: strictFlag(request, "superseded"),
          keepsData: strictFlag(request, "keep"),
        };
        const { Remove } = VolumesService;
        const method = request.caller.stacks
          ? must(deployerMethod(Remove), "it is listed")
          : Remove;
        const call = node.control().unary(method, removal, optionsOf(request));
        return list(volumeCopy, (await call.catch(rethrow)).copies);
      },
    },
    {
      method: "POST",
      path: "/skein/volumes/{name}/move",
      access: "update volume",
      summary: "Move a volume. Disconnecting cancels the move.",
      query: {
        node: TARGET_NODE,
        replace: booleanParameter("Overwrite a superseded copy on the node."),
        join: booleanParameter("Also move the volume into its project's pool on the node."),
        stopAtWarning: booleanParameter(
          'Change nothing after the `Step` "warning", which names the points that the move can lose.',
        ),
      },
      answers: sends('JSON lines of progress. The last one has the `Step` "moved", or an `Error`.'),
      handle: async (request) => {
        const move = {
          ...(await targetOf(request)),
          replace: strictFlag(request, "replace"),
          join: strictFlag(request, "join"),
          stopAtWarning: strictFlag(request, "stopAtWarning"),
        };
        const call = node.control().serverStream(VolumesService.Move, move, optionsOf(request));
        return { kind: "lines", objects: progressLines(await started(call), move.name) };
      },
    },
    ...archiveRoutes(node),
    copyRoute(node),
    convertRoute(node),
    drainRoute(node),
  ];
}

function archiveRoutes(node: Leader): readonly ApiRoute[] {
  return [
    {
      method: "POST",
      path: "/skein/volumes/{name}/export",
      // The files are as private as those in a container.
      access: "exec volume",
      summary: "Stream a volume as a tar archive.",
      query: {
        node: stringParameter("Read the copy on this node instead of the home."),
        stop: booleanParameter("Stop the volume's tasks until the export ends."),
        live: booleanParameter("Read the files while tasks may write them."),
      },
      answers: sends("The archive. A failure resets the connection.", "application/x-tar"),
      handle: async (request) => {
        const stop = strictFlag(request, "stop");
        const live = strictFlag(request, "live");
        const source = { ...(await targetOf(request)), stop, live };
        const call = node.control().serverStream(VolumesService.Export, source, optionsOf(request));
        return {
          kind: "bytes",
          contentType: "application/x-tar",
          chunks: dataOf(await started(call)),
        };
      },
    },
    {
      method: "POST",
      path: "/skein/volumes/{name}/import",
      access: "create volume",
      summary: "Create a volume from the tar archive in the request body.",
      query: {
        node: TARGET_NODE,
        replace: booleanParameter("Supersede the volume's copies, and overwrite a superseded one."),
        update: booleanParameter(
          "For `skein up`: the archive replaces the files that its `.skein-update` lists, also while the volume is in use.",
        ),
        labels: stringParameter("JSON object with the labels of the new volume."),
      },
      answers: sends(
        "One JSON line with the volume, or with an `Error`, which may precede the end of the upload.",
      ),
      handle: async (request) => ({ kind: "lines", objects: importLines(node, request) }),
    },
  ];
}

function copyRoute(node: Leader): ApiRoute {
  return {
    method: "POST",
    path: "/skein/volumes/{name}/copy",
    access: "exec volume",
    summary: "For `skein up`: copy an unused volume or directory to an empty one.",
    query: {
      target: stringParameter("Name of the target, with at most 255 characters."),
      node: stringParameter("Name or ID of the target's node."),
      path: stringParameter("Path of a target that is a directory with its home on that node."),
      labels: stringParameter("JSON object with the labels of the new volume."),
      check: booleanParameter('Only report whether the target is "vacant" or "occupied".'),
      compare: booleanParameter(
        'In a check, report "copied" if the source equals the target or has `fingerprint`.',
      ),
      fingerprint: stringParameter("The `Fingerprint` that an earlier copy has returned."),
    },
    answers: sends(
      'JSON lines of progress. The last one has the `Step` "copied", the result of a check, or an `Error`.',
    ),
    handle: async (request) => {
      const { query } = request;
      const copy = {
        ...(await targetOf(request)),
        target: query.get("target") ?? "",
        path: query.get("path") ?? "",
        labels: labelsOf(request),
        check: strictFlag(request, "check"),
        compare: strictFlag(request, "compare"),
        fingerprint: query.get("fingerprint") ?? "",
      };
      const call = node.control().serverStream(VolumesService.Copy, copy, optionsOf(request));
      return { kind: "lines", objects: progressLines(await started(call), copy.name) };
    },
  };
}

function convertRoute(node: Leader): ApiRoute {
  return {
    method: "POST",
    path: "/skein/volumes/{name}/convert",
    access: "exec volume",
    summary: "For `skein up`: convert an unused directory to a volume, or such a volume back.",
    query: {
      node: stringParameter("Name or ID of the node that has the data."),
      path: stringParameter("The directory's path, with at most 4096 characters."),
      check: booleanParameter("Only report the size and the services, or the obstacle."),
    },
    answers: sends(
      'JSON lines of progress. The last one has a `Step` other than "copying", or an `Error`.',
    ),
    handle: async (request) => {
      const path = request.query.get("path") ?? "";
      const check = strictFlag(request, "check");
      const wanted = makeConvertRequest({ ...(await targetOf(request)), path, check });
      const call = node.control().serverStream(VolumesService.Convert, wanted, optionsOf(request));
      return { kind: "lines", objects: conversionLines(await started(call)) };
    },
  };
}

async function* conversionLines(steps: AsyncIterable<Conversion>): AsyncGenerator {
  try {
    for await (const step of steps) yield conversion.write(step);
  } catch (error) {
    yield errorLine(error);
  }
}

function drainRoute(node: Leader): ApiRoute {
  return {
    method: "POST",
    path: "/skein/nodes/{id}/drain",
    access: "update node",
    summary: "Move a node's volumes, then drain it. Disconnecting does not cancel this.",
    answers: sends(
      'JSON lines of progress. Unless the last one has the `Step` "drained" or an `Error`, repeat the request.',
    ),
    handle: async (request) => {
      const { id: nodeId } = await findNode(request.control, param(request, "id"), request.signal);
      const call = node
        .control()
        .serverStream(VolumesService.Drain, { nodeId }, optionsOf(request));
      return { kind: "lines", objects: drainLines(await started(call)) };
    },
  };
}

/** Ends without an error if the leader is lost, because the next one continues. */
async function* drainLines(steps: AsyncIterable<VolumeProgress>): AsyncGenerator {
  try {
    for await (const step of steps) yield volumeProgress.write(step);
  } catch (error) {
    if (errorCodeOf(error) !== "unavailable") yield errorLine(error);
  }
}

async function targetOf(request: ApiRequest): Promise<{ name: string; nodeId: string }> {
  const { query, control, signal } = request;
  const node = query.get("node");
  if (node === "") badRequest("node: give the name or ID of a node");
  const nodeId = node === null ? "" : (await findNode(control, node, signal)).id;
  return { name: param(request, "name"), nodeId };
}

function updateOf(request: ApiRequest): boolean {
  const isUpdate = strictFlag(request, "update");
  if (isUpdate && (request.query.has("node") || request.query.has("replace")))
    badRequest("update: give neither node nor replace");
  return isUpdate;
}

async function* progressLines(steps: AsyncIterable<VolumeProgress>, name: string): AsyncGenerator {
  try {
    for await (const step of steps) yield volumeProgress.write(step);
  } catch (error) {
    yield errorLine(error, `No data is lost: "skein volume ls" shows where ${name} is now`);
  }
}

/** Reports a failure at once, and then reads on: a client that still sends would get a broken pipe. */
async function* importLines(node: Leader, request: ApiRequest): AsyncGenerator {
  const body = request.bytes ?? badRequest("the request body must contain a tar archive");
  try {
    const labels = labelsOf(request);
    const first = {
      ...(await targetOf(request)),
      replace: strictFlag(request, "replace"),
      labels,
      update: updateOf(request),
    };
    const call = node.control().clientStream(VolumesService.Import, optionsOf(request));
    const send = (fields: Partial<ImportVolumeRequest>): Promise<void> =>
      call.send(makeImportVolumeRequest(fields));
    await send(first);
    for await (const data of body()) await send({ chunk: makeVolumeChunk({ data }) });
    await send({ chunk: makeVolumeChunk({ isEnd: true }) });
    yield volumeSummary.write(await call.finish());
  } catch (error) {
    if (request.signal.aborted) return;
    yield errorLine(error);
    for await (const _chunk of body()) continue;
  }
}

function labelsOf({ query }: ApiRequest): Readonly<Record<string, string>> {
  let labels: unknown;
  try {
    labels = parseJson(query.get("labels") ?? "{}");
  } catch {
    badRequest("labels: give a JSON object of strings");
  }
  return textMap.read(labels, "labels");
}
