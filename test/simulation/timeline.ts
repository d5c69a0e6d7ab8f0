// Prints a burst in the order of time: what happened, what was written, and what people could read.

import type { Post } from "./bot/chat.ts";
import type { Burst } from "./oracle/burst.ts";
import { violationsOf } from "./report.ts";

type Entry = readonly [number, string];

export function formatTimeline(burst: Burst): string {
  const { app, truth, posts, notes } = burst;
  const entries: readonly Entry[] = [
    ...notes,
    ...truth.writes.map(({ at, object, before, after, request, role }): Entry => {
      const fields = Object.keys(after).map((field) => `${field} ${before[field]} → ${after[field]}`);
      return [at, `WRITE to ${object} (${request === null ? "outside" : `${role}, ${request}`}): ${fields.join(", ")}`];
    }),
    ...truth.harms.flatMap(({ app, cause, from, until }): Entry[] => [
      [from, `HARM to ${app} begins, by ${cause.title}`],
      [until, `HARM to ${app} is last seen, by ${cause.title}`],
    ]),
    ...posts.flatMap((post, index) =>
      postEntry(
        post,
        posts.slice(0, index).findLast(({ key }) => key === post.key),
      ),
    ),
  ];
  return [
    `== ${app.namespace}/${app.name}, ${app.hasProbe ? "with" : "without"} a readiness probe`,
    ...entries.toSorted(([a], [b]) => a - b).map(([at, text]) => `${new Date(at).toISOString().slice(11, 19)} ${text}`),
    ...violationsOf(burst).map(({ kind, about }) => `VIOLATION ${kind}: ${about}`),
  ].join("\n");
}

const linesOf = ({ text, buttons }: Post): readonly string[] =>
  [...text.split("\n"), buttons.map(({ label }) => `(${label})`).join(" ")].filter((line) => line !== "");

/** Of an edit, only the lines that differ. */
function postEntry(post: Post, earlier: Post | undefined): readonly Entry[] {
  const was = earlier === undefined ? [] : linesOf(earlier);
  const is = linesOf(post);
  const lines = [
    ...was.filter((line) => !is.includes(line)).map((line) => `- ${line}`),
    ...is.filter((line) => !was.includes(line)).map((line) => `+ ${line}`),
  ];
  const head = post.notifies.length === 0 ? post.key : `${post.key} notifies ${[...new Set(post.notifies)].join(", ")}`;
  return lines.length === 0 ? [] : [[post.at, [head, ...lines].join("\n           ")]];
}
