// The page of the causes that `diagnose` knows, from their own entries.
import { type Cause, layers } from "../../src/diagnosis/cause.ts";
import { causes } from "../../src/diagnosis/causes/index.ts";

export const causesPage: readonly string[] = [
  "# Causes",
  "",
  "Generated from `src/diagnosis/causes/`. `diagnose` names the cause of a trouble by these words, which keep their meaning. The sections",
  "stand in the order in which trouble spreads: a cause can explain what is found in later ones, never in earlier ones.",
  "",
  ...layers.flatMap((layer) => {
    const those = causes.filter((cause) => cause.layer === layer);
    if (those.length === 0) return [];
    return [`## ${layer.charAt(0).toUpperCase()}${layer.slice(1)}`, "", ...tablesOf(those)];
  }),
];

/** Three or more causes with the same evidence get a table of their own, which names it once. */
function tablesOf(some: readonly Cause[]): readonly string[] {
  const shared = [...Map.groupBy(some, (one) => one.shownBy)].filter(([, group]) => group.length >= 3);
  const others = some.filter((one) => !shared.some(([shownBy]) => shownBy === one.shownBy));
  const firstTable = [
    "| cause | what it means | what shows it | the way out |",
    "|---|---|---|---|",
    ...others.map((one) => `| \`${one.slug}\` | ${meaningOf(one)} | ${one.shownBy} | ${one.fix} |`),
    "",
  ];
  return [
    ...(others.length === 0 ? [] : firstTable),
    ...shared.flatMap(([shownBy, group]) => [
      `**What shows these:** ${shownBy}`,
      "",
      "| cause | what it means | the way out |",
      "|---|---|---|",
      ...group.map((one) => `| \`${one.slug}\` | ${meaningOf(one)} | ${one.fix} |`),
      "",
    ]),
  ];
}

function meaningOf({ means, isRisk }: Cause): string {
  return isRisk === true ? `${means} Nothing fails yet.` : means;
}
