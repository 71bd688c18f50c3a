import type { ComponentChildren, VNode } from "preact";

export interface Row {
  readonly key: string;
  /** The first names the row. */
  readonly cells: readonly ComponentChildren[];
}

/** On a phone, each row is a block, and each cell has its column's name beside it. */
export function Table({
  columns,
  rows,
}: {
  columns: readonly string[];
  rows: readonly Row[];
}): VNode {
  return (
    <table class="listing">
      <thead>
        <tr>
          {columns.map((name) => (
            <th scope="col">{name}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(({ key, cells: [first, ...others] }) => (
          <tr key={key}>
            <th scope="row">{first}</th>
            {others.map((cell, at) => (
              <td data-column={columns[at + 1]}>
                <div>{cell}</div>
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}
