import test from "ava";
import { SerialQueue } from "../../../src/system/async/serial-queue.ts";

test("SerialQueue: starts an operation after the previous one settles, even with an error", async (t) => {
  const queue = new SerialQueue();
  const order: string[] = [];
  let release: () => void = () => undefined;

  const first = queue.run(async () => {
    order.push("first begins");
    await new Promise<void>((resolve) => (release = resolve));
    throw new Error("first fails");
  });
  const second = queue.run(async () => {
    order.push("second begins");
    return 2;
  });
  await Promise.resolve();
  await Promise.resolve();
  t.deepEqual(order, ["first begins"]);

  release();
  await t.throwsAsync(first, { message: "first fails" });
  t.is(await second, 2);
});

test("SerialQueue: skips an operation whose signal has aborted", async (t) => {
  const queue = new SerialQueue();
  const controller = new AbortController();
  controller.abort();

  await t.throwsAsync(
    queue.run(async () => t.fail(), controller.signal),
    { message: /Cancelled while queued/ },
  );
});

test("SerialQueue: rejects calls beyond its limit until it drains", async (t) => {
  const queue = new SerialQueue(1);
  const results = [1, 2, 3].map((value) => queue.run(async () => value));
  await t.throwsAsync(results[2]!, { code: "resourceExhausted" });
  await queue.idle();
  t.is(await results[1], 2);
  t.is(await queue.run(async () => 4), 4);
});
