// Converts the agent service's answers, plans and refusals into MCP tool results.
import { createHash } from "node:crypto";
import type { CallToolResult } from "@modelcontextprotocol/server";
import type { Message } from "../../../core/messages/message.ts";
import type { AgentCall, AgentService, PlanView } from "../../../core/ports/agents.ts";
import type { Refusal } from "../../../core/refusal.ts";
import { dataBlock, dataLines } from "./data.ts";
import { agentKey } from "./gate.ts";
import type { PageCache, PagedCall } from "./page-cache.ts";
import { pageNotice, pagesOfLines } from "./pages.ts";
import { planPages, planResult } from "./plan.ts";
import { messageLines, refusalLines } from "./render.ts";

/** The context of one request of one agent. */
export interface ToolContext {
  readonly agentService: AgentService;
  readonly call: AgentCall;
  readonly kept: PageCache;
  /** Random letters and digits. */
  readonly newId: () => string;
  /** Aborts when the client hangs up or the bot stops, which ends all waits. */
  readonly signal: AbortSignal;
}

export function toPagedCall({ call }: ToolContext, tool: string, args: Readonly<Record<string, unknown>>): PagedCall {
  const hashes = Object.entries(args).map((entry) => createHash("sha256").update(JSON.stringify(entry)).digest("hex"));
  return { owner: agentKey(call.bearer), tool, said: hashes };
}

export function answerResult({ kept, newId }: ToolContext, pagedCall: PagedCall, answer: Message): CallToolResult {
  return kept.keep(pagedCall, pagesOfLines(messageLines(answer)), (lines, place) => ({
    content: [{ type: "text", text: [dataBlock(lines, newId()), ...pageNotice(place, pagedCall.tool)].join("\n") }],
  }));
}

/** Whichever tool gave the first page, `get_plan` gives the others. */
export function firstPlanPage(context: ToolContext, plan: PlanView): CallToolResult {
  const pagedCall = toPagedCall(context, "get_plan", { plan_id: plan.id });
  return context.kept.keep(pagedCall, planPages(plan), (page, place) =>
    planResult(plan, page, { ...place, mark: context.newId() }),
  );
}

/** A refusal can repeat a cluster's or a webhook's text, so it is marked as data too. */
export function refusalText({ newId }: ToolContext, refusal: Refusal): string {
  const [first = [], ...others] = pagesOfLines(refusalLines(refusal));
  const lines = others.length === 0 ? first : [...first, ...dataLines("… (cut)")];
  return `Refused: ${refusal.code}\n${dataBlock(lines, newId())}`;
}

export function refusalResult(context: ToolContext, refusal: Refusal): CallToolResult {
  return { isError: true, content: [{ type: "text", text: refusalText(context, refusal) }] };
}
