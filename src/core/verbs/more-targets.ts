// Defines the parameters with which a verb takes objects of any kind as kubectl does: `KIND NAME…`, or by a selector.

import { readSelector } from "../kube/label-selector.ts";
import type { AnyAction } from "./action.ts";
import { onOff, optionalRest, type Param, parsedListFlag } from "./params.ts";

/** The words after `target`. The verb lists this as `others`, and gets the exact names of all objects but the first. */
export const moreTargets = (maxTargets: number, summary: string): Param<readonly string[]> => ({
  ...optionalRest({ usage: "NAME", summary }),
  maxTargets,
  read: (text) => text?.match(/\S+/g) ?? [],
});

export const takesMoreTargets = ({ params }: AnyAction): boolean => params.others?.maxTargets !== undefined;

/** Dispatch replaces these flags with the names of the objects that they select, so the verb never gets them. */
export const selectingFlags = {
  selector: parsedListFlag({ usage: "SELECTOR", summary: "those with these labels, as app=checkout" }, readSelector),
  fieldSelector: parsedListFlag(
    { usage: "FIELDS", summary: "those with these fields, as status.phase=Failed" },
    String,
  ),
  all: onOff("all of this kind in the namespace"),
};
