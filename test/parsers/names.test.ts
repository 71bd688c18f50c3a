import test from "ava";
import * as fc from "fast-check";
import { parseContainerRoute, urlFor } from "../../src/api/engine/remote/endpoints.ts";
import { displayedImage } from "../../src/cli/format/image-name.ts";
import {
  formatRequestedNetworks,
  parseRequestedNetworks,
} from "../../src/model/labels/requested-networks.ts";
import { nearly } from "../support/mutations.ts";
import { holds } from "../support/properties.ts";

const word = fc.stringMatching(/^[a-z0-9][a-z0-9_.-]{0,10}$/);

test("image names: the familiar form refers to the same image", async (t) => {
  const digest = `sha256:${"a".repeat(64)}`;
  const image = fc.record({
    registry: fc.constantFrom("", "docker.io/", "index.docker.io/", "localhost:5000/", "ghcr.io/"),
    path: fc.constantFrom("library/", "team/", "team/sub/"),
    name: word,
    tag: fc.option(word, { nil: undefined }),
  });
  await holds(
    t,
    fc.property(image, ({ registry, path, name, tag }) => {
      const tagged = `${registry}${path}${name}${tag === undefined ? "" : `:${tag}`}`;
      const short = displayedImage(`${tagged}@${digest}`);
      t.is(
        normalized(short),
        normalized(tag === undefined ? `${tagged}@${digest}` : tagged),
        short,
      );
    }),
  );
});

/**
 * Adds the default registry and namespace. Source: distribution/reference, ParseNormalizedNamed.
 */
function normalized(image: string): string {
  const [first = "", ...rest] = image.split("/");
  const isHost = rest.length > 0 && (/[.:]/.test(first) || first === "localhost");
  const registry = isHost ? first.replace(/^index\./, "") : "docker.io";
  const path = isHost ? rest : [first, ...rest];
  return [
    registry,
    ...(registry === "docker.io" && path.length === 1 ? ["library"] : []),
    ...path,
  ].join("/");
}

test("container routes: the forwarded URL refers to the same container", async (t) => {
  const line = fc
    .tuple(
      fc.constantFrom("", "/v1.47"),
      fc.string({ minLength: 1 }),
      fc.constantFrom("", "?a=b?c"),
    )
    .map(
      ([version, name, query]) => `${version}/containers/${encodeURIComponent(name)}/json${query}`,
    );
  await holds(
    t,
    fc.property(fc.oneof(line, nearly(line)), (text) => {
      // A request line contains only Latin-1 characters.
      const url = Buffer.from(text, "latin1").toString("latin1");
      const route = parseContainerRoute("GET", url);
      if (route === undefined) return;
      t.deepEqual(parseContainerRoute("GET", urlFor(route, route.reference)), route);
    }),
    500,
  );
});

test("container network label: survives a round trip", async (t) => {
  const requests = fc.array(fc.record({ network: word, aliases: fc.array(word) }));
  await holds(
    t,
    fc.property(requests, (networks) => {
      t.deepEqual(parseRequestedNetworks(formatRequestedNetworks(networks)), networks);
    }),
  );
});
