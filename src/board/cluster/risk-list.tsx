import type { VNode } from "preact";
import {
  failureLines,
  openRisks,
  type NodeFailure,
  type Risk,
  type RiskReport,
} from "../../model/board/risks.ts";
import { capitalized, spelled } from "../../model/board/text.ts";
import { usePolled } from "../data/hooks.ts";
import type { Scene, ViewProps } from "../data/scene.ts";
import { Advice, Command, withUnbrokenUnits } from "../parts/problems.tsx";

const POLL_MS = 5000;
/** A report tries the failure of every node, so larger clusters get one less often. */
const POLL_MS_PER_TASK = 10;
const MAX_TITLES = 4;

interface ReportProps {
  readonly report: RiskReport;
}

/** Drops the last report after an error: it may promise a quorum that has been lost since. */
export function useRisks({ state }: Scene): ReturnType<typeof usePolled<RiskReport>> {
  const polled = usePolled<RiskReport>("risks", POLL_MS + POLL_MS_PER_TASK * state.tasks.size);
  return polled.error === undefined ? polled : { error: polled.error };
}

/** Stands below the problems, without colour: a risk is nothing to wake up for. */
export function RiskTitles({ report }: ReportProps): VNode | null {
  const open = openRisks(report);
  if (open.length === 0) return null;
  return (
    <>
      <h2 class="caption">{capitalized(spelled(open.length, "open risk"))}</h2>
      {open.slice(0, MAX_TITLES).map(({ key, title }) => (
        <a key={key} class="change" href="#/risks">
          {title}
        </a>
      ))}
    </>
  );
}

export function RiskList({ scene, report }: ViewProps & ReportProps): VNode {
  const open = openRisks(report);
  const accepted = report.risks.filter(({ isAccepted }) => isAccepted);
  return (
    <div class="risks">
      <div>
        <h2>What would happen now</h2>
        {report.nodes.map((node) => (
          <Failure key={node.id} node={node} />
        ))}
      </div>
      <div>
        <h2>What to change</h2>
        {open.length === 0 && <p class="note">No risk is open.</p>}
        {open.map((risk) => (
          <Item key={risk.key} scene={scene} risk={risk} />
        ))}
        {report.advice && <h2>Advice</h2>}
        {report.advice?.map((risk) => (
          <Item key={risk.key} scene={scene} risk={risk} />
        ))}
        {accepted.length > 0 && <h2>Accepted</h2>}
        {accepted.map(({ key, title }) => (
          <p key={key} class="note">
            {title} <code>{key}</code>
          </p>
        ))}
      </div>
    </div>
  );
}

export function Failure({ node }: { node: NodeFailure }): VNode {
  // `failureLines` has the services first, and then the data.
  const losses = [
    ...node.services.map(({ effect }) => effect === "away"),
    ...node.data.map(({ copy }) => copy === "none"),
  ];
  return (
    <article class="risk failure">
      <h3>
        <a href={`#/nodes/${node.id}`}>If {node.name} fails</a>
      </h3>
      <ul class="consequences">
        {failureLines(node).map((line, at) => (
          <li>
            {losses[at] === true ? <b>{withUnbrokenUnits(line)}</b> : withUnbrokenUnits(line)}
          </li>
        ))}
      </ul>
    </article>
  );
}

function Item({ scene, risk }: ViewProps & { risk: Risk }): VNode {
  const { key, title, detail, advice, command, serviceId } = risk;
  return (
    <article class="risk">
      <h3>{serviceId ? <a href={`#/services/${serviceId}`}>{title}</a> : title}</h3>
      <p>{withUnbrokenUnits(detail)}</p>
      {scene.isLive && (
        <>
          <Advice text={advice} command={command} />
          <details>
            <summary>Accept it</summary>
            <Command text={`skein risks --accept ${key}`} />
          </details>
        </>
      )}
    </article>
  );
}
