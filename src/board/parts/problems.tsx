import type { VNode } from "preact";
import { useState } from "preact/hooks";
import type { Consequence, Problem, Procedure } from "../../model/board/messages.ts";
import { MAX_CONSEQUENCES } from "../../model/board/problem-text.ts";
import type { ViewProps } from "../data/scene.ts";
import { ActionButton } from "./action-button.tsx";

export function Problems({ scene, problems }: ViewProps & { problems: readonly Problem[] }): VNode {
  return (
    <>
      {problems.map((problem) => (
        <Item key={problem.key} scene={scene} problem={problem} />
      ))}
    </>
  );
}

export function Notices({ notices }: { notices: readonly Problem[] }): VNode {
  return (
    <>
      {notices.map(({ key, title, detail, advice, command }) => (
        <article key={key} class="problem">
          <p>
            {title}. {detail}
          </p>
          <Advice text={advice} command={command} />
        </article>
      ))}
    </>
  );
}

function Item({ scene, problem }: ViewProps & { problem: Problem }): VNode {
  const { key, tone, title, detail, output = [], serviceId, nodeIds: [nodeId] = [] } = problem;
  const href = serviceId ? `#/services/${serviceId}` : nodeId && `#/nodes/${nodeId}`;
  const enter = (): void => scene.setHighlight(href && key);
  const leave = (): void => scene.setHighlight(undefined);
  return (
    <article class={`problem tone-${tone}`} onPointerEnter={enter} onPointerLeave={leave}>
      <h2>
        {href ? (
          <a href={href} onFocus={enter} onBlur={leave}>
            {title}
          </a>
        ) : (
          title
        )}
      </h2>
      <p>
        {withUnbrokenUnits(detail)}
        {output.length > 0 && " Its last output:"}
      </p>
      {output.length > 0 && <pre>{output.join("\n")}</pre>}
      {problem.canWait ? (
        <details>
          <summary>Details, and steps for later</summary>
          <Remedy scene={scene} problem={problem} />
        </details>
      ) : (
        <Remedy scene={scene} problem={problem} />
      )}
    </article>
  );
}

function Remedy({ scene, problem }: ViewProps & { problem: Problem }): VNode {
  const { advice, command, action, consequences, procedures } = problem;
  // Without a leader, the manager sends only the steps that restore one.
  const showsSteps = scene.isLive || !scene.state.summary.managers.some(({ isLeader }) => isLeader);
  return (
    <>
      {consequences && <Consequences items={consequences} />}
      {showsSteps && procedures?.map((each) => <Steps key={each.condition} {...each} />)}
      {scene.isLive && !procedures && <Advice text={advice} command={command} />}
      {action && <ActionButton scene={scene} action={action} label="Run" />}
    </>
  );
}

function Consequences({ items }: { items: readonly Consequence[] }): VNode {
  return (
    <ul class="consequences">
      {items.slice(0, MAX_CONSEQUENCES).map(({ key, title, detail, serviceId }) => (
        <li key={key}>
          <b>{serviceId ? <a href={`#/services/${serviceId}`}>{title}</a> : title}.</b>{" "}
          {withUnbrokenUnits(detail)}
        </li>
      ))}
      {items.length > MAX_CONSEQUENCES && <li>and {items.length - MAX_CONSEQUENCES} more</li>}
    </ul>
  );
}

function Steps({ condition, steps }: Procedure): VNode {
  return (
    <>
      <h3>{condition}</h3>
      <ol class={steps.length > 1 ? "steps numbered" : "steps"}>
        {steps.map(({ text, command }) => (
          <li key={command ?? text}>
            <Advice text={text} command={command} />
          </li>
        ))}
      </ol>
    </>
  );
}

export function Advice(props: Record<"text" | "command", string | undefined>): VNode {
  const { text, command } = props;
  return (
    <>
      {text && <p>{withUnbrokenUnits(text)}</p>}
      {command && <Command text={command} />}
    </>
  );
}

export function withUnbrokenUnits(text: string): string {
  return text.replace(/(\d) (?=([KMGT]iB|s|min|h|waits?)\b)/g, "$1\u00A0");
}

export function Command({ text }: { text: string }): VNode {
  const [label, setLabel] = useState("Copy");
  const copy = (): void => {
    navigator.clipboard.writeText(text).then(
      () => setLabel("Copied"),
      () => setLabel("Failed"),
    );
    setTimeout(() => setLabel("Copy"), 2000);
  };
  return (
    <div class="command">
      <code>
        {text.split(/( )/).map((word) => (word.startsWith("--") ? <span>{word}</span> : word))}
      </code>
      <button onClick={copy}>{label}</button>
    </div>
  );
}
