// The types of the names in `drive.js` that `write.js` uses.
declare const frame: HTMLIFrameElement & { contentWindow: typeof window; contentDocument: Document };
declare function inside(selector: string): any;
declare function visible(selector: string): any;
declare function all(selector: string): any[];
declare function button(text: string): any;
declare function until<T>(what: string, found: () => T): Promise<T>;
