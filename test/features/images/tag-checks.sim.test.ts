import test from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import {
  runTagChecks,
  tagCheckCall,
  type TagQuery,
} from "../../../src/features/images/manager/tag-checks.ts";
import { newerImageAdvice } from "../../../src/manager/board/problems/newer-images.ts";
import { tagFindings } from "../../../src/manager/replicated-store/records/tag-checks.ts";
import {
  makeAnnotations,
  makeContainerSpec,
  makeTaskSpec,
} from "../../../src/model/generated/types.ts";
import { IMAGE_LABEL, STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { TestCluster, webService } from "../../manager/support/cluster.ts";
import { node } from "../../support/build.ts";

const PIN = `@sha256:${"a".repeat(64)}`;

/** A leader whose registries answer as the test says. */
class Scene extends TestCluster {
  readonly asked: string[] = [];
  answer: (query: TagQuery) => boolean = () => false;
  #term = new AbortController();

  constructor() {
    super(1, [node("n1")]);
    this.elect();
  }

  get advice(): readonly string[] {
    return newerImageAdvice(this.store.view(tagFindings)).map(({ key }) => key);
  }

  get newsMs(): number {
    return this.store.view(tagFindings).newsMs;
  }

  elect(): void {
    this.#term.abort();
    this.#term = new AbortController();
    const compareTag = async (query: TagQuery) => {
      this.asked.push(query.source.replace(PIN, ""));
      return { digest: "sha256:b", hasMoved: this.answer(query) };
    };
    void runTagChecks(
      { store: this.store, clock: this.process.clock, compareTag },
      this.#term.signal,
    );
  }

  add(key: string, tag: string, more = {}): Promise<void> {
    const labels = {
      [STACK_LABEL]: "shop",
      [LABELS.composeService.key]: key,
      [IMAGE_LABEL]: tag,
      ...more,
    };
    const spec = {
      annotations: makeAnnotations({ name: `shop_${key}`, labels }),
      task: makeTaskSpec({ container: makeContainerSpec({ image: tag.replace(PIN, "") + PIN }) }),
    };
    return this.createService(webService(0, { id: key, spec }));
  }

  /** Returns the tags that were checked. */
  async afterHours(hours: number): Promise<readonly string[]> {
    this.process.clock.stepWall(hours * 3_600_000);
    await this.sim.advance(15_000);
    return this.asked.splice(0);
  }
}

test("tag checks: each tag is asked once a day, also across elections, unless the file pins it", async (t) => {
  const scene = new Scene();
  await scene.add("db", "postgres:18");
  await scene.add("replica", "postgres:18");
  await scene.add("fixed", `redis:7${PIN}`);
  await scene.add("preview", "nginx:1", { [LABELS.preview.key]: "" });

  t.deepEqual(await scene.afterHours(23), []);
  t.deepEqual(await scene.afterHours(1), ["postgres:18"]);
  scene.elect();
  t.deepEqual(await scene.afterHours(23), []);
  t.deepEqual(await scene.afterHours(1), ["postgres:18"]);
  t.deepEqual([scene.advice, scene.newsMs], [[], 0]);
});

test("tag checks: moved tags are news at most once a week, and each only once", async (t) => {
  const scene = new Scene();
  await scene.add("db", "postgres:18");
  await scene.add("cache", "redis:7");
  scene.answer = ({ source }) => source.startsWith("postgres");
  await scene.afterHours(24);
  const firstMs = scene.newsMs;
  t.deepEqual([scene.advice, firstMs > 0], [["newer-image:shop_db"], true]);

  scene.answer = () => true;
  await scene.afterHours(6 * 24);
  t.deepEqual([scene.advice.length, scene.newsMs], [2, firstMs]);
  await scene.afterHours(24);
  const secondMs = scene.newsMs;
  t.true(secondMs > firstMs);
  await scene.afterHours(8 * 24);
  t.is(scene.newsMs, secondMs);
});

test("tag checks: a registry that limits the rate gets no further request that day, and keeps its verdicts", async (t) => {
  const scene = new Scene();
  await scene.add("a", "postgres:18");
  await scene.add("b", "redis:7");
  await scene.add("c", "own.invalid/app:1");
  scene.answer = ({ source }) => source.startsWith("redis");
  await scene.afterHours(24);
  scene.answer = ({ source }) => {
    if (source.startsWith("own")) return false;
    throw new OperationalError("unknown", "the registry answers with HTTP 429");
  };

  t.deepEqual(await scene.afterHours(24), ["postgres:18", "own.invalid/app:1"]);
  t.deepEqual(scene.advice, ["newer-image:shop_b", "unchecked-images"]);
  scene.answer = () => false;
  await scene.afterHours(24);
  t.deepEqual(scene.advice, []);
});

test("tag checks: a caller can ask only about an image that a service uses", async (t) => {
  const scene = new Scene();
  await scene.add("db", "postgres:18");
  const compareTag = async ({ source }: TagQuery) => {
    scene.asked.push(source);
    return { digest: "sha256:b", hasMoved: false };
  };
  const route = tagCheckCall({ store: scene.store, clock: scene.process.clock, compareTag });
  const handle = route.handler as (request: object, context: object) => Promise<unknown>;
  const ask = (source: string): Promise<unknown> =>
    handle({ source, registryAuth: "" }, { signal: new AbortController().signal });

  await t.throwsAsync(ask(`other.invalid/app:1${PIN}`), { message: /no service uses/ });
  await ask(`postgres:18${PIN}`);

  t.deepEqual(scene.asked, [`postgres:18${PIN}`]);
});
