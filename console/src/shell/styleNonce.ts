// The content security policy admits only style elements with the page's nonce. Mantine, its scroll lock and xterm
// create such elements, and xterm has no option for a nonce. Injected markup does not pass through here.
const nonce = document.querySelector<HTMLMetaElement>("meta[property=csp-nonce]")?.nonce ?? "";
const create = document.createElement.bind(document);

document.createElement = (name: string, options?: ElementCreationOptions): HTMLElement => {
    const element = create(name, options);
    if (name === "style") element.nonce = nonce;
    return element;
};

export {};
