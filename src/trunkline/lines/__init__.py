"""Lines: classes of clients by carrier, region, cloud vendor or search engine, and the table of their addresses.

catalogue        all built-in lines: codes, names, parents, categories
layer            what one data source says about all networks: their carrier, province, country and so on ("facts")
compose          combines layers into a line table, and converts facts to lines
custom_lines     adds the lines that operators define, by network or AS number, to a table
table            finds the lines of an address, and its class: a number shared by addresses with the same lines
splice           inserts the networks of custom lines into the ranges of a table
embedded         the layers, curated lists and table that are shipped in the package
states           divides large countries into their states
known_resolvers  resolvers whose carrier is publicly known, for testing a table
table_diff       differences between two tables
coverage         how many addresses each line has
guards           whether a new table may be used without confirmation
file_comparison  compares a file with the known facts
table_file       the file format of layers and tables
ranges           the flat arrays that the engine searches
"""
