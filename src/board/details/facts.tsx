import type { VNode } from "preact";
import type { SpecRow } from "../../model/board/details.ts";

/** With `isComparison`, shows each previous value beside the current one. */
export function Facts({
  title,
  rows,
  isComparison = false,
}: {
  title: string;
  rows: readonly SpecRow[];
  isComparison?: boolean;
}): VNode | null {
  if (rows.length === 0) return null;
  return (
    <table class="facts">
      <colgroup>
        <col />
      </colgroup>
      <thead>
        <tr>
          {isComparison ? (
            [title, "Before", "Now"].map((text) => <th>{text}</th>)
          ) : (
            <th colSpan={2}>{title}</th>
          )}
        </tr>
      </thead>
      <tbody>
        {rows.map(({ name, value, previous }) => (
          <tr>
            <th scope="row">{name}</th>
            {isComparison && <td class="previous">{previous}</td>}
            <td>{isComparison ? <b>{value}</b> : value}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
