"""Builds the manual as a static site with Zensical, from the Markdown files of the repository. `make site` runs it.

`pages` says which files become pages, `navigation` reads the menu from the contents, and `build` runs the generator.
"""
