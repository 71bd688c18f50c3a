import test from "ava";
import {
  formatRequestedNetworks,
  parseRequestedNetworks,
} from "../../../src/model/labels/requested-networks.ts";

test("parseRequestedNetworks: parses comma-separated networks with aliases", (t) => {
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
