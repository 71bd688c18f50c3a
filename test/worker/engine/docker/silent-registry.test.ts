import type { ServerResponse } from "node:http";
import test, { type ExecutionContext } from "ava";
import { makeImagePull, makeTask, makeVersion } from "../../../../src/model/generated/types.ts";
import { Condition } from "../../../../src/system/async/condition.ts";
import type { Clock } from "../../../../src/system/clock.ts";
import { realClock } from "../../../../src/system/real/clock.ts";
import { ImagePulls } from "../../../../src/worker/engine/create/image-pulls.ts";
import { DockerHttp } from "../../../../src/worker/engine/docker/docker-http.ts";
import { StandInEngine } from "../../../api/support/stand-in-engine.ts";

const NEVER = new AbortController().signal;
const PULL = makeImagePull({ id: "s1/7", image: "web:1" });

/** An engine whose pulls stay open, and a clock that only the test advances. */
class Scene {
  readonly pulls: ImagePulls;
  readonly open: ServerResponse[] = [];
  readonly changed = new Condition();
  hasImage = true;
  nowMs = 0;
  inspectCount = 0;
  onPull: (response: ServerResponse) => void = () => undefined;
  readonly #timers = new Map<number, () => void>();

  constructor(server: StandInEngine, http: DockerHttp) {
    server.handler = ({ url = "" }, response) => {
      if (url.includes("/images/create")) {
        this.open.push(response);
        this.onPull(response);
      } else {
        this.inspectCount++;
        response.writeHead(this.hasImage ? 200 : 404).end('{"Id":"sha256:1"}');
      }
      this.changed.changed();
    };
    const clock: Clock = {
      ...realClock,
      monotonicMs: () => this.nowMs,
      sleep: async (ms) => void (this.nowMs += ms),
      after: (ms, wake) => {
        this.#timers.set(ms, wake);
        return () => this.#timers.delete(ms);
      },
    };
    this.pulls = new ImagePulls(http, clock);
  }

  /** Fires the timer of the silence limit, and waits for its look at the local image. */
  async passSilence(): Promise<void> {
    await this.changed.until(() => this.open.length > 0, NEVER);
    this.#timers.get(10_000)?.();
    await this.changed.until(() => this.inspectCount > 0, NEVER);
  }
}

async function setUp(t: ExecutionContext): Promise<Scene> {
  const server = await StandInEngine.open("1.47");
  const http = new DockerHttp({ socketPath: server.socket, clock: realClock });
  t.teardown(() => server[Symbol.asyncDispose]());
  t.teardown(() => http.close());
  return new Scene(server, http);
}

test("ImagePulls: a local image is used if the registry does not answer", async (t) => {
  const scene = await setUp(t);
  const reason = scene.pulls.refresh("web:1", "", NEVER);
  await scene.passSilence();
  t.is(await reason, "the registry does not answer");
});

test("ImagePulls: a silent registry is awaited if the image is missing", async (t) => {
  const scene = Object.assign(await setUp(t), { hasImage: false });
  const reason = scene.pulls.refresh("web:1", "", NEVER);
  await scene.passSilence();
  await scene.pulls.localId("web:1", NEVER);
  scene.open[0]?.end();
  t.is(await reason, undefined);
});

test("ImagePulls: an early pull outlasts a registry outage of 20 s", async (t) => {
  const scene = Object.assign(await setUp(t), { hasImage: false });
  scene.onPull = (response) =>
    response.end(scene.nowMs < 20_000 ? '{"error":"503 Service Unavailable"}' : "");
  await t.notThrowsAsync(scene.pulls.refreshEarly(PULL, NEVER));
});

test("ImagePulls: an early pull counts for the tasks of its spec, for ten minutes", async (t) => {
  const scene = await setUp(t);
  scene.onPull = (response) => response.end();
  const hasPulled = (serviceId: string, index: number): boolean =>
    scene.pulls.hasPulled(makeTask({ serviceId, specVersion: makeVersion({ index }) }));

  await scene.pulls.refreshEarly(PULL, NEVER);

  t.deepEqual([hasPulled("s1", 7), hasPulled("s1", 8), hasPulled("s2", 7)], [true, false, false]);
  scene.nowMs += 600_000;
  t.false(hasPulled("s1", 7));
});
