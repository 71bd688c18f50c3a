import test from "ava";
import { ApiScene } from "../support/api-scene.ts";

test("service create: swap needs a memory limit and values in range", async (t) => {
  await using scene = await ApiScene.managing();
  const create = async (Resources: object): Promise<string> =>
    (
      await scene.post("/services/create", {
        TaskTemplate: { ContainerSpec: { Image: "app:1" }, Resources },
      })
    ).text;
  const Limits = { MemoryBytes: 2 ** 25 };

  t.regex(await create({ SwapBytes: 2 ** 20 }), /no memory-limit was set/);
  t.regex(await create({ Limits, SwapBytes: -2 }), /SwapBytes: -2/);
  t.regex(await create({ MemorySwappiness: 101 }), /MemorySwappiness: 101/);
  t.regex(await create({ Limits, SwapBytes: -1, MemorySwappiness: 0 }), /"ID"/);
});
