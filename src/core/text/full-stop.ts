// Ends another program's message with a full stop, so that a sentence can follow it.

export const withFullStop = (text: string): string => (/[.!?…]$/.test(text) ? text : `${text}.`);
