import type { VNode } from "preact";
import type { ViewProps } from "../data/scene.ts";
import { withUnbrokenUnits } from "./problems.tsx";

export function Headline({ scene }: ViewProps): VNode {
  const { headline, outlook, detail, problems, sites = [] } = scene.state.summary;
  const isFailing = sites.some(({ state }) => state === "failing");
  const look = isFailing ? "failing" : problems.length > 0 ? "troubled" : "working";
  return (
    <div class={`headline is-${look}`}>
      <h1 aria-live="polite">{headline}</h1>
      {outlook && <p class="outlook">{withUnbrokenUnits(outlook)}</p>}
      <p class="lead">{detail}</p>
    </div>
  );
}
