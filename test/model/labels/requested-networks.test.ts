import test from "ava";
import {
  formatRequestedNetworks,
  parseRequestedNetworks,
} from "../../../src/model/labels/requested-networks.ts";

test("asked networks: names with commas between them, each with its aliases", (t) => {
  t.deepEqual(parseRequestedNetworks(" back, front:www: shop ,"), [
    { network: "back", aliases: [] },
    { network: "front", aliases: ["www", "shop"] },
  ]);
  t.deepEqual(parseRequestedNetworks(""), []);
  t.is(
    formatRequestedNetworks(parseRequestedNetworks("back,front:www:shop")),
    "back,front:www:shop",
  );
});
