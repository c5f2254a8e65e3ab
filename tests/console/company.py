"""The names of a company beside www.example.com: under two domains, and one of them a wildcard."""

LABELS = ("pay", "shop", "api", "app", "img", "static", "login", "help", "news", "blog", "jobs", "m", "video", "docs")

FURTHER_NAMES = (
    *(f"{label}.example.com" for label in (*LABELS, "*")),
    *(f"{label}.example.cn" for label in ("www", "shop", "api", "m")),
)
