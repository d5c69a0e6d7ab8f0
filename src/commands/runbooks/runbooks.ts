// `runbooks`: lists the runbooks, or shows one with its parameters.

import type { Piece } from "../../core/messages/message.ts";
import { code, message } from "../../core/messages/message.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Parameter, Runbook } from "../../core/runbooks/runbook.ts";
import { counted } from "../../core/text/plural.ts";
import { visible } from "../../core/text/visible.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { optionalWord } from "../../core/verbs/params.ts";
import { findRunbook } from "../../features/runbooks/model/args.ts";

export const listRunbooks = defineRead({
  name: "runbooks",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "List the runbooks, or show one with its parameters",
  examples: ["runbooks", "runbooks nightly-pipeline"],
  params: { name: optionalWord({ usage: "NAME", summary: "one runbook" }) },
  needs: ["runbookService"],
  observe: async ({ runbookService }) => runbookService.runbooks(),
  answer: (all, { name }) => {
    if (name !== undefined) {
      const runbook = findRunbook(all, name);
      return isRefusal(runbook)
        ? runbook
        : message(`Runbook ${runbook.name}`, [
            renderHeading(runbook),
            ...renderDetails(runbook),
            startButtons(runbook),
          ]);
    }
    const emptyText = "There are no runbooks. The bot's admin can add them to the configuration.";
    if (all.length === 0) return message(emptyText, [{ kind: "text", icon: "info", text: [emptyText] }]);
    const rows = all.map((runbook) => [renderHeading(runbook), startButtons(runbook)]);
    const toSee = `All names: ${all.map((runbook) => runbook.name).join(", ")}`;
    return message(counted(all.length, "runbook"), [{ kind: "list", rows, toSee }]);
  },
});

function renderHeading({ name, title, version }: Runbook): Piece {
  return { kind: "text", text: [code(name), visible(` ${title} · version ${version}`)] };
}

function renderDetails({ parameters, steps }: Runbook): readonly Piece[] {
  return [
    ...parameters.map(
      (parameter): Piece => ({ kind: "text", text: [code(parameter.name), ` ${visible(formatParameter(parameter))}`] }),
    ),
    { kind: "code", text: steps.map(({ name }, index) => `${index + 1}. ${visible(name)}`).join("\n") },
  ];
}

function startButtons({ name }: Runbook): Piece {
  const action = "run-command";
  return {
    kind: "buttons",
    buttons: [
      { action, label: "Dry run", value: `run ${name} --dry-run` },
      { action, label: "Request it", value: `run ${name}` },
    ],
  };
}

export function formatParameter({ description, type, minimum, maximum, ...parameter }: Parameter): string {
  const constraints = [
    parameter.enum?.join(" or ") ?? type,
    ...(minimum === undefined ? [] : [`at least ${minimum}`]),
    ...(maximum === undefined ? [] : [`at most ${maximum}`]),
    parameter.default === undefined ? "required" : `by default ${parameter.default}`,
  ].join(", ");
  return description === undefined ? constraints : `${description} (${constraints})`;
}
