// Runs an incident's tasks. Each finds out from the store what is still to do, so it can run twice.

import { TryLater } from "../../core/ports/rooms.ts";
import type { Job } from "../../core/ports/stored-jobs.ts";
import type { Handling } from "../../dispatch/handling.ts";
import { archivePublicRoom } from "./archive-public.ts";
import { decideRelaxedAgain, endBound } from "./end-bound.ts";
import { escalate } from "./escalate.ts";
import { postAlert, postDiagnosis } from "./evidence.ts";
import { remindOwner } from "./follow-ups/remind.ts";
import { syncTicket } from "./follow-ups/ticket.ts";
import { inTurn } from "./in-turn.ts";
import type { IncidentTask } from "./model/tasks.ts";
import type { BoundTask } from "./record/bound.ts";
import { fillCanvas } from "./reports/canvas.ts";
import { postReport } from "./reports/post.ts";
import { archiveRoom, createRoom, invitePeople, pinSummary, setTopic, tellLack } from "./room.ts";
import type { TaskHandler } from "./task-handler.ts";
import { remindOfUpdate } from "./updates.ts";
import { vacateRoles } from "./vacate-roles.ts";

const handlers: Readonly<Record<IncidentTask | BoundTask | "owner" | "ticket", TaskHandler>> = {
  "end-bound": endBound,
  "decide-again": decideRelaxedAgain,
  room: createRoom,
  topic: setTopic,
  invite: invitePeople,
  pin: pinSummary,
  owner: remindOwner,
  ticket: syncTicket,
  diagnose: inTurn(postDiagnosis),
  alert: inTurn(postAlert),
  escalate,
  roles: vacateRoles,
  remind: remindOfUpdate,
  report: inTurn(postReport),
  canvas: async ({ deps }, incident) =>
    tellLack(deps, incident, "put the report in a canvas", await fillCanvas(deps, incident)),
  archive: archiveRoom,
  "archive-public": archivePublicRoom,
};

export async function incidentJob(handling: Handling, job: Job): ReturnType<TaskHandler> {
  const [, id = "", task] = job.id.split(":");
  const { store, clock } = handling.deps;
  const incident = await store.incidents.get(id);
  if (incident === null) return undefined;
  try {
    return await handlers[task as keyof typeof handlers](handling, incident, job);
  } catch (error) {
    if (error instanceof TryLater) return { againAt: clock.now() + error.afterMs };
    throw error;
  }
}
