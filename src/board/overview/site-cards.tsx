import type { VNode } from "preact";
import type { BoardSite } from "../../model/board/messages.ts";
import { siteStateText } from "../../model/board/site-state.ts";
import { counted, figure } from "../../model/board/text.ts";
import {
  NO_TRAFFIC,
  addTraffic,
  type BoardTraffic,
  type Period,
  type TrafficSample,
} from "../../model/board/traffic.ts";
import { usePolled } from "../data/hooks.ts";
import { timeText } from "../data/scene.ts";

const POLL_MS = 10_000;
/** Each card polls. The view of a service has the charts of its own sites. */
const MAX_CARDS = 8;

interface Measure {
  readonly name: string;
  /** Keeps a single error, or a fast site's noise, from filling the chart. */
  readonly minScale: number;
  readonly value: (sample: TrafficSample) => number;
  readonly format: (value: number) => string;
  /** Shown only if the period has any. */
  readonly isRare?: boolean;
}

const MEASURES: readonly Measure[] = [
  {
    name: "Requests",
    minScale: 5,
    value: ({ requests }) => requests,
    format: (count) => figure(Math.round(count)),
  },
  {
    name: "Errors",
    minScale: 10,
    value: ({ requests, errors }) => (100 * errors) / requests,
    format: (share) => `${Number(share.toPrecision(2))} %`,
  },
  {
    name: "Waited",
    minScale: 5,
    value: ({ waits }) => waits,
    format: (count) => figure(Math.ceil(count)),
    isRare: true,
  },
  {
    name: "Latency",
    minScale: 100,
    value: ({ requests, waitMs }) => waitMs / requests,
    format: (ms) => (ms < 1000 ? `${Math.ceil(ms)} ms` : `${(ms / 1000).toFixed(1)} s`),
  },
];

export function SiteCards({
  sites,
  period,
}: {
  sites: readonly BoardSite[];
  period: Period;
}): VNode {
  const rank = ({ state, isRoute }: BoardSite): number =>
    2 * Number(state !== "failing") + Number(!isRoute);
  const shown = sites.toSorted((left, right) => rank(left) - rank(right)).slice(0, MAX_CARDS);
  return (
    <ul class="site-cards">
      {shown.map(({ name, detail, isRoute, serviceIds: [id = ""], ...verdict }) => (
        <li key={name} class={`card site is-${verdict.state}`}>
          <p>
            <a href={`#/services/${id}`}>
              <b>{name}</b>
            </a>
            <span class="state">{siteStateText(verdict)}</span>
          </p>
          {isRoute ? (
            <Charts name={name} period={period} />
          ) : (
            <small>A published port. Only the proxy's routes have charts.</small>
          )}
          {detail && <p class="detail">{detail}</p>}
        </li>
      ))}
      {sites.length > MAX_CARDS && (
        <li>
          <a href="#/sites">and {counted(sites.length - MAX_CARDS, "more site")}</a>
        </li>
      )}
    </ul>
  );
}

function Charts({ name, period }: { name: string; period: Period }): VNode {
  const path = `traffic/${period}/${encodeURIComponent(name)}`;
  const { value: traffic, error } = usePolled<BoardTraffic>(path, POLL_MS);
  if (!traffic || traffic.samples.length === 0)
    return <small>{error ?? (traffic && `No requests were counted in the last ${period}.`)}</small>;
  const shown = MEASURES.filter(({ isRare, value }) => !isRare || traffic.samples.some(value));
  return (
    <div class="sparks">
      {shown.map((measure) => (
        <Spark {...measure} traffic={traffic} />
      ))}
    </div>
  );
}

function Spark({
  name,
  minScale,
  value,
  format,
  traffic,
}: Measure & { traffic: BoardTraffic }): VNode {
  const { samples, fromMs, toMs, stepMs } = traffic;
  const highest = Math.max(...samples.map(value));
  const total = samples.reduce((sum, each) => addTraffic(sum, each), NO_TRAFFIC);
  return (
    <div class={`spark ${name.toLowerCase()}`}>
      <p>
        <small>{name}</small> <b>{format(value(total))}</b>
        <small>peak {format(highest)}</small>
      </p>
      <svg
        viewBox={`0 0 ${(toMs - fromMs) / stepMs + 1} 1`}
        preserveAspectRatio="none"
        role="img"
        aria-label={`${name} over time, at most ${format(highest)}`}
      >
        {samples.map((sample) => {
          const share = value(sample) / Math.max(minScale, highest);
          const height = share > 0 ? Math.max(0.04, share) : 0;
          const x = Math.floor((sample.atMs - fromMs) / stepMs);
          return (
            <rect x={x} y={1 - height} width={0.8} height={height}>
              <title>{`${timeText(sample.atMs - stepMs, toMs)}: ${format(value(sample))}`}</title>
            </rect>
          );
        })}
      </svg>
    </div>
  );
}
