// A twin is a container outside Skein that runs a service a second time on the same files.

import { OperationalError, messageOf } from "../../base/errors.ts";
import type { SymptomSink } from "../../model/node/symptoms.ts";
import {
  activeWriters,
  findTwins,
  sourcesOf,
  targetsOf,
  type ListedContainer,
  type Twin,
} from "../../model/task/twins.ts";
import type { Context } from "../../system/context.ts";
import { DockerHttp, pathOf } from "../../worker/engine/docker/docker-http.ts";
import type { JsonView } from "../../worker/engine/json-view.ts";
import { containerName } from "../../worker/engine/volumes/volume-mounts.ts";
import type { ReadingDeps } from "../../worker/usage/readings.ts";

const POLL_MS = 15_000;
/** Leaves room for the node's other symptoms. Further twins appear as these end. */
const MAX_TWINS = 4;
const LIVE_STATES = ["running", "paused", "restarting"];

interface Deps extends ReadingDeps, Pick<Context, "log"> {
  readonly symptoms: SymptomSink;
}

/** Reports the twins of this node's tasks until `signal` aborts. Keeps its report while the engine fails. */
export async function watchTwins(deps: Deps, signal: AbortSignal): Promise<void> {
  const { dockerSocket: socketPath, clock, log, symptoms } = deps;
  if (socketPath === undefined) return;
  const http = new DockerHttp({ socketPath, clock });
  signal.addEventListener("abort", () => http.close());
  await clock.sleep(POLL_MS, signal);
  while (!signal.aborted) {
    try {
      const twins = (await listTwins(deps, http, signal)).slice(0, MAX_TWINS);
      symptoms.set(
        "twins",
        twins.map(({ service, container }) => ({
          kind: "twin",
          subject: service,
          detail: container,
        })),
      );
    } catch (error) {
      if (!signal.aborted && !(error instanceof OperationalError)) throw error;
      http.forgetVersion();
      log.debug("the search for twins failed", { reason: messageOf(error) });
    }
    await clock.sleep(POLL_MS, signal);
  }
}

/** The engine lists only the containers that mount the tasks' data, or other data at its paths. Without data, it is not asked. */
async function listTwins(
  { tasks }: Deps,
  http: DockerHttp,
  signal: AbortSignal,
): Promise<readonly Twin[]> {
  const writers = activeWriters(tasks());
  const volume = [
    ...new Set(writers.flatMap(({ task }) => [...sourcesOf(task), ...targetsOf(task)])),
  ];
  if (volume.length === 0) return [];
  const path = pathOf("/containers/json", { all: "true", filters: JSON.stringify({ volume }) });
  return findTwins(writers, (await http.call({ path }, signal)).items().map(containerOf));
}

function containerOf(listed: JsonView): ListedContainer {
  const image = listed.at("Image").text();
  const labels = listed.at("Labels").entries();
  const mounts = listed.at("Mounts").items();
  return {
    name: containerName(listed),
    image: image.startsWith("sha256:") ? undefined : image,
    command: listed.at("Command").text(),
    labels: Object.fromEntries(labels.map(([key, value]) => [key, value.text()])),
    isRunning: LIVE_STATES.includes(listed.at("State").text()),
    writes: mounts
      .filter((each) => each.at("RW").isTrue())
      .map((each) => ({
        source: each.at("Name").text() || each.at("Source").text(),
        target: each.at("Destination").text(),
      })),
  };
}
